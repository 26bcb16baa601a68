/** Storage may be full or forbidden. The window works without it. */
function read(storage, name) {
  try { return window[storage].getItem(name) ?? ''; } catch { return ''; }
}
/** Returns whether the browser has stored the text. */
function keep(storage, name, text) {
  try { window[storage].setItem(name, text); return true; } catch { return false; }
}
function forget(storage, name) {
  try { window[storage].removeItem(name); } catch { /* Nothing was kept. */ }
}

/** Puts a message in the place of the window. */
function showInstead(message) {
  const fault = document.createElement('div');
  fault.id = 'fault';
  fault.textContent = message;
  document.body.replaceChildren(fault);
  document.body.style.overflow = 'auto';
}

/** Opens the window. The module is given as gzip in base64. */
async function granary(packed) {
  const byId = id => document.getElementById(id);
  const [typed, said] = [byId('typed'), byId('said')];
  const screen = new Screen(byId('screen'), byId('text'));
  const encoder = new TextEncoder(), decoder = new TextDecoder();
  // What was done: the text of each open run, with zero bytes between them.
  let run = new Uint8Array();
  let isTyping = false, needed = [], isBroken = false;

  // What the module asks for; `lib.rs` has the list.
  const text = (at, length) => decoder.decode(new Uint8Array(module.memory.buffer, at, length));
  let speaking, finding, fileText, isClipboardRefused = false, inputCount = 0;
  const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');
  const page = {
    now: () => performance.now(),
    colors: (...list) => { screen.colors = text(...list).match(/#\w{6}/g); },
    draw(paper, paperLength, ...changes) {
      const [ground, ink] = text(paper, paperLength).match(/#\w{6}/g);
      Object.assign(document.body.style, { background: ground, color: ink });
      const output = text(...changes);
      screen.draw(ground, ink, output);
      // An input method draws beside the element that takes the letters.
      if (/\x1b\[[\d;]*H$/.test(output)) Object.assign(typed.style, screen.cursor);
      writeSoon();
    },
    say(...words) {
      const now = text(...words);
      clearTimeout(speaking);
      // Only what stays for a moment is worth hearing.
      speaking = setTimeout(() => { said.textContent = now; }, 300);
    },
    listen(typing, ...keys) {
      [isTyping, needed] = [Boolean(typing), text(...keys).split(' ')];
      if (!isFinger) return;
      typed.value = before = '';
      isTyping ? typed.focus() : typed.blur();
    },
    save(name, nameLength, ...contents) {
      const link = document.createElement('a');
      link.href = URL.createObjectURL(new Blob([text(...contents)], { type: 'text/plain' }));
      link.download = text(name, nameLength);
      link.click();
      setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
    },
    copy_link(...statements) {
      const link = `#do=${encodeURIComponent(text(...statements)).replace(/[!'()*]/g, sign => '%' + sign.charCodeAt().toString(16))}`;
      const url = withHash(link);
      if (navigator.clipboard && !isClipboardRefused) {
        // The answer comes later. After a refusal, the key is pressed again, so that the window says what came of it.
        const asked = inputCount;
        navigator.clipboard.writeText(url).catch(() => {
          isClipboardRefused = true;
          if (inputCount === asked) go('y');
        });
        return true;
      }
      const put = event => { event.preventDefault(); event.clipboardData.setData('text/plain', url); };
      addEventListener('copy', put, { once: true });
      const isCopied = document.execCommand('copy');
      removeEventListener('copy', put);
      if (!isCopied) history.replaceState(history.state, '', entryHash = link);
      return isCopied;
    },
    keep_run(from, ...rest) {
      const tail = encoder.encode(text(...rest)), whole = new Uint8Array(from + tail.length);
      whole.set(run.subarray(0, from));
      whole.set(tail, from);
      run = whole;
      // The run is stored when the page is left, which is too late for a warning.
      if (!keep('sessionStorage', 'granary/probe', '')) setTimeout(warnUnsaved, 0, 'this run');
    },
    course() {
      hand(read('localStorage', 'granary/course'));
      return Date.now() - (Number(read('localStorage', 'granary/course-kept')) || Date.now());
    },
    keep_course(...course) {
      // Defer the warning, because the module is not re-entrant.
      if (!keep('localStorage', 'granary/course', text(...course))) setTimeout(warnUnsaved, 0, 'your lesson progress');
      keep('localStorage', 'granary/course-kept', Date.now());
    },
    prefers_reduced_motion: () => reducedMotion.matches,
    judged(needsAttention, ...words) { finding = { needsAttention, text: text(...words) }; },
    decoded(...contents) { fileText = text(...contents); },
    fail: (...why) => fail(text(...why)),
  };
  let module;
  try {
    const bytes = Uint8Array.from(atob(packed), letter => letter.charCodeAt());
    const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
    module = (await WebAssembly.instantiate(await new Response(unpacked).arrayBuffer(), { page })).instance.exports;
  } catch (error) {
    showInstead(`Granary cannot start: it needs WebAssembly, in a browser from 2023 or later. A strict security mode may have switched it off.\n\n${error}`);
    return;
  }

  /** Puts a text where the module finds it. */
  function hand(words) {
    handBytes(encoder.encode(words));
  }
  function handBytes(...parts) {
    // Making room may move the memory.
    let at = module.room(parts.reduce((sum, part) => sum + part.length, 0)) >>> 0;
    for (const part of parts) {
      new Uint8Array(module.memory.buffer).set(part, at);
      at += part.length;
    }
  }
  function call(name, ...numbers) {
    if (isBroken) return -1;
    try {
      return module[name](...numbers);
    } catch (error) {
      fail(String(error));
      return -1;
    }
  }
  function fail(why) {
    // A bug says why, and then ends the program with an error that only says so.
    if (isBroken) return;
    isBroken = true;
    forget('sessionStorage', `granary/run${entry}`);
    showInstead(`A bug has stopped Granary. To start again, reload the page.\n\n${why}\n\nWhat was done:\n\n${decoder.decode(run).replaceAll('\0', '\n')}`);
  }

  // Time. The module says when it wants to be called again.
  let timer, isDue = false;
  const soon = new MessageChannel();
  soon.port1.onmessage = () => { isDue = false; go(''); };
  /** Lets the module work for some milliseconds, and for so many turns at least. Returns when it wants the next one. */
  function work(turns) {
    const end = performance.now() + 8;
    let wait;
    do wait = call('turn'); while (wait === 0 && (--turns > 0 || performance.now() < end));
    return wait;
  }
  /** Hands over what a person did, as a terminal's bytes, or lets time pass. */
  function go(words) {
    clearTimeout(timer);
    // After a slow frame, what the last key asked for may not be done yet, and this key would be refused.
    if (words && isDue) work(10);
    if (words) {
      inputCount++;
      hand(words);
    }
    const wait = work(1);
    if (wait > 0) timer = setTimeout(go, wait, '');
    if (wait === 0 && !isDue) {
      // A timer would wait for some milliseconds.
      soon.port2.postMessage('');
      isDue = true;
    }
  }
  const reportedUnsaved = new Set();
  /** Says once that something could not be stored. */
  function warnUnsaved(subject) {
    if (reportedUnsaved.has(subject)) return;
    reportedUnsaved.add(subject);
    hand(`${subject} is not saved: the browser's storage is blocked or full`);
    call('warn');
    go('');
  }
  let writing;
  function writeSoon() {
    writing ??= setTimeout(() => { writing = undefined; screen.write(); }, 200);
  }

  // What is opened.
  const light = matchMedia('(prefers-color-scheme: light)');
  const tellBackground = () => go(`\x1b]11;rgb:${light.matches ? 'ff/ff/ff' : '00/00/00'}\x07`);
  function open(address) {
    hand(`${address.replaceAll('\0', '')}\0${decoder.decode(run)}`);
    call('begin', screen.columns, screen.rows);
    tellBackground();
  }
  function address() {
    const hash = location.hash.slice(1);
    try { return decodeURIComponent(hash); } catch { return hash; }
  }
  /** Says why a request cannot be opened, if so. The open run then stays as it is. */
  function canOpen(request) {
    hand(request.replaceAll('\0', ''));
    if (call('can_open')) return true;
    go('');
    return false;
  }
  const withHash = hash => location.href.split('#')[0] + hash;
  // Each entry of the tab's history has a run of its own, to which Back and Forward return.
  let entry, entryHash;
  /** The runs of the entries that were left since the page was loaded. The storage may refuse them. */
  const leftRuns = new Map();
  function keepRun() {
    if (isBroken) return;
    keep('sessionStorage', 'granary/entry', entry);
    if (keep('sessionStorage', `granary/run${entry}`, `${entryHash}\n${decoder.decode(run)}`)) return;
    // A reload must not bring back an older run.
    forget('sessionStorage', `granary/run${entry}`);
    warnUnsaved('this run');
  }
  /** Opens the current entry. A new one resumes the run of the entry `former`, if that had the same address. */
  function openEntry(former) {
    const known = history.state?.entry, source = known ?? former;
    const kept = source === undefined ? '' : read('sessionStorage', `granary/run${source}`), end = kept.indexOf('\n');
    run = leftRuns.get(known) ?? encoder.encode(known || kept.slice(0, end) === location.hash ? kept.slice(end + 1) : '');
    [entry, entryHash] = [known ?? `/${Math.random()}`, location.hash];
    history.replaceState({ entry }, '');
    open(address());
    judgeDialog.close();
  }

  // Files that are dropped or chosen.
  const bytesOfFile = async file => new Uint8Array(await file.arrayBuffer());
  /** Hands over the files of one run, and makes a call that judges them. Returns what the judge has to say, if anything. */
  async function judge(files, options, ...judging) {
    const contents = await Promise.all(files.map(bytesOfFile));
    contents.forEach((bytes, index) => {
      handBytes(bytes, encoder.encode(files[index].name));
      call('add_file', bytes.length);
    });
    finding = undefined;
    hand(options);
    call(...judging);
    return finding;
  }
  const judgeDialog = new JudgeDialog({
    async openPlay(file) {
      const bytes = await bytesOfFile(file.slice(0, 64 << 20));
      handBytes(bytes);
      if (!call('is_play') && !file.name.endsWith('.play')) return false;
      handBytes(bytes);
      call('decode_file');
      if (!canOpen(`play=${fileText}`)) return true;
      // The zero byte sets the open runs aside.
      run = encoder.encode(`${decoder.decode(run)}\0`);
      open(`play=${fileText}`);
      return true;
    },
    summarize: (files, options) => judge(files, options, 'summarize_trace'),
    async openTrace(files, options) {
      const refusal = await judge(files, options, 'open_trace', screen.columns, screen.rows);
      tellBackground();
      return refusal;
    },
  });

  // What a person does.
  let isFinger = matchMedia('(pointer: coarse)').matches;
  const on = (names, does, options) => names.split(' ').forEach(name => addEventListener(name, does, options));
  /** The same for input that is meant for the window, and not for the dialog or a button. */
  const onInput = (names, does, options) => on(names, event => {
    if (!judgeDialog.isOpen && !event.target.closest?.('dialog, #own-raft')) does(event);
  }, options);
  onInput('keydown', event => {
    // Safari ends a composition before the Enter that confirms it, and marks that key only by its code (WebKit bug 165004).
    const words = event.isComposing || event.keyCode === 229 ? '' : bytesOf(event, needed);
    if (!words) return;
    event.preventDefault();
    getSelection().removeAllRanges();
    if (!isFinger) typed.focus({ preventScroll: true });
    go(words);
  });
  // The window takes Tab, so the judge's button needs a key of its own. In the editor for logs, it has another meaning.
  on('keydown', event => {
    if (event.defaultPrevented || bytesOf(event, ['Ctrl-O']) !== CTRL_O) return;
    event.preventDefault();
    judgeDialog.show();
  });
  // Letters that come without a key: dead keys, other alphabets, the keyboard of a phone. A phone changes words while
  // they are typed, and so does this; elsewhere they count once they are whole.
  let before = '';
  onInput('input compositionend', event => {
    if (event.isComposing && !isFinger) return;
    const now = typed.value;
    let same = 0;
    while (same < before.length && before[same] === now[same]) same++;
    const words = '\x7f'.repeat(before.length - same) + now.slice(same);
    if (isFinger) before = now; else typed.value = '';
    if (words) go(words);
  });
  onInput('paste', event => {
    event.preventDefault();
    go(bytesOfPaste(event.clipboardData.getData('text')));
  });
  let hasMoved = false, from = null;
  onInput('pointerdown', event => {
    isFinger = event.pointerType === 'touch';
    [hasMoved, from] = [false, { x: event.clientX, y: event.clientY, cell: screen.cellAt(event), notches: 0 }];
    // What is selected now must be what is seen.
    screen.write();
  });
  on('pointermove', event => {
    if (!from) return;
    hasMoved ||= Math.hypot(event.clientX - from.x, event.clientY - from.y) > 6;
    // What the finger touched first goes along with it: the wheel moves three lines at a time.
    const notches = isFinger ? Math.round((event.clientY - from.y) / (3 * screen.high / screen.scale)) : 0;
    for (; from.notches !== notches; from.notches += Math.sign(notches - from.notches)) {
      go(bytesOfMouse(notches > from.notches ? WHEEL_UP : WHEEL_DOWN, from.cell));
    }
  });
  on('pointerup pointercancel', () => { from = null; });
  // Two quick clicks are two clicks, and select no word. A tap leaves a phone's keyboard as it is.
  onInput('mousedown', event => (isFinger || event.detail > 1) && event.preventDefault());
  // The window guards against double clicks by the time at which it gets them. It cannot do so if the first click went to the
  // dialog, or if a slow frame has held up the second.
  const DOUBLE_CLICK_MS = 500, HELD_UP_MS = 600;
  let clickedAt = -Infinity, handedAt = -Infinity;
  onInput('click', event => {
    const isUnguarded = event.timeStamp - clickedAt < DOUBLE_CLICK_MS && performance.now() - handedAt > HELD_UP_MS;
    if (hasMoved || event.target === keyboard || isUnguarded) return;
    getSelection().removeAllRanges();
    if (!isFinger) typed.focus({ preventScroll: true });
    if (!screen.contains(event)) return;
    handedAt = performance.now();
    go(bytesOfMouse(CLICK, screen.cellAt(event)));
  });
  on('click', event => { clickedAt = event.timeStamp; });
  let turned = 0;
  onInput('wheel', event => {
    if (event.ctrlKey) return;
    event.preventDefault();
    const NOTCH = 40;
    turned += event.deltaMode ? event.deltaY * NOTCH : event.deltaY;
    for (; Math.abs(turned) >= NOTCH; turned -= NOTCH * Math.sign(turned)) {
      go(bytesOfMouse(turned < 0 ? WHEEL_UP : WHEEL_DOWN, screen.cellAt(event)));
    }
  }, { passive: false });
  // Near a button, a phone takes a tap for one on the button, unless what lies under the finger can be clicked itself.
  document.querySelector('main').onclick = () => {};
  const keyboard = byId('keyboard');
  keyboard.onmousedown = event => event.preventDefault();
  keyboard.onclick = () => document.activeElement === typed ? typed.blur() : typed.focus();
  byId('own-raft').onclick = () => judgeDialog.show();
  judgeDialog.dialog.onclose = () => isFinger ? document.activeElement.blur() : typed.focus({ preventScroll: true });
  on('dragover', event => event.preventDefault());
  on('drop', event => {
    event.preventDefault();
    judgeDialog.drop(event.dataTransfer);
  });

  function changeEntry() {
    if (isBroken || history.state?.entry === entry) return;
    // Entering the same address again replaces the entry, so Back could not return to its run. The run also stays for the
    // judge, and for an address that cannot be opened. It gets its address back, so that these can be entered again.
    const wantsJudge = address() === 'judge';
    if (!history.state && (wantsJudge || location.hash === entryHash || !canOpen(address()))) {
      history.replaceState({ entry }, '', withHash(entryHash));
      if (wantsJudge) judgeDialog.show();
      return;
    }
    leftRuns.set(entry, run);
    keepRun();
    openEntry();
  }
  // Two entries can have the same address, and then only the first of these events comes.
  on('popstate hashchange', changeEntry);
  on('pagehide', keepRun);
  document.onvisibilitychange = () => document.hidden && keepRun();
  // Ctrl-W deletes a word in a terminal, and closes a tab in a browser.
  on('beforeunload', event => isTyping && event.preventDefault());
  light.onchange = tellBackground;
  screen.fit();
  const startsAtJudge = address() === 'judge';
  if (startsAtJudge) history.replaceState(history.state, '', withHash(''));
  openEntry(read('sessionStorage', 'granary/entry'));
  if (startsAtJudge) judgeDialog.show();
  else if (!isFinger) typed.focus({ preventScroll: true });
  function fit() {
    if (isBroken || !screen.fit()) return;
    call('resize', screen.columns, screen.rows);
    go('');
  }
  new ResizeObserver(fit).observe(document.querySelector('main'));
  on('keydown', fit, { capture: true });
  // On another display the page may keep its size and get other pixels. A query tells only when its one ratio is left, and
  // not in every browser: so a key looks too.
  (function watchPixelRatio() {
    fit();
    matchMedia(`(resolution: ${devicePixelRatio}dppx)`).addEventListener('change', watchPixelRatio, { once: true });
  })();
}
