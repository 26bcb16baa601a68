// What a student does with the page, in whatever browser: `chromium.js` and `firefox.js` drive one each.
const { spawn } = require('child_process');
const { mkdtempSync, readdirSync, rmSync } = require('fs');
const { tmpdir } = require('os');
const { join, resolve } = require('path');
const { judgeTraces, judgeByKeys, dropOverHttp } = require('./author.js');
const { changeAddresses } = require('./addresses.js');
const { answerByTouch } = require('./touch.js');
const { tapQuickly } = require('./taps.js');
const { useSlides } = require('./slides.js');

/** Where the browser keeps all that it writes, and puts what it saves. */
const folder = mkdtempSync(join(tmpdir(), 'granary-page-'));
const pause = () => new Promise(later => setTimeout(later, 100));

let browser;
function start(program, words, stdio) {
  // A browser may be started by a script, and is several processes: all of them end together.
  browser = spawn(program, words, { stdio, detached: true });
  browser.on('error', fail);
  // A page that hangs never answers a request.
  setTimeout(fail, 30 * 60 * 1000, 'the test has not ended after 30 minutes').unref();
  process.on('SIGINT', () => end(130));
  return browser;
}
function end(code) {
  const leave = () => { rmSync(folder, { recursive: true, force: true, maxRetries: 9 }); process.exit(code); };
  if (!browser.pid) leave();
  browser.once('exit', leave);
  process.kill(-browser.pid, 'SIGKILL');
}
function fail(why) {
  console.error(`the page: ${why}`);
  end(1);
}

/**
 * Opens the page from its file, uses it, and ends the process. The browser can `open` an address, `loadAgain`, `evaluate`
 * an expression, `press` a key by its name, `click` at a place, `touch` it, `resize` its window, and
 * `resizeToPhone`. It knows the `requests` of the page, and `prints` it
 * on several papers. It may have `figures` to tell after a key, change its `display`, `drop` files, `chooseFiles`, reach this
 * machine as `plainHost`, run a script `beforeLoading`, and `becomePhone`: then a click is a tap. Chromium can also `tapAt`
 * a given time, and `ask` anything of its protocol.
 */
async function study({ open, loadAgain, evaluate, press, click, touch, tapAt, resize, resizeToPhone, requests, figures, display, drop, chooseFiles, plainHost, beforeLoading, becomePhone, prints, ask }) {
  const screen = () => evaluate(`document.getElementById('text')?.textContent ?? ''`);
  /** Waits until something is so, for at most a minute: the machine may be busy. */
  async function until(what, holds) {
    for (let tries = 0; tries < 600; tries++) {
      if (await holds()) return console.log(`ok: ${what}`);
      await pause();
    }
    fail(`not so: ${what}\n${await screen()}\n${await evaluate(`document.querySelector('dialog[open]')?.innerText ?? ''`)}`);
    await new Promise(() => {});
  }
  const sees = (what, words) => until(what, async () => (await screen()).includes(words));
  async function placeOf(words) {
    // The text lies over the cells, so a place in it is a place on the screen.
    const place = await evaluate(`(() => {
      const node = document.getElementById('text').firstChild, range = document.createRange();
      const at = node.data.indexOf(${JSON.stringify(words)});
      range.setStart(node, at);
      range.setEnd(node, at + 1);
      const { left, top, width, height } = range.getBoundingClientRect();
      return [left + width / 2, top + height / 2].join();
    })()`);
    return place.split(',').map(Number);
  }
  async function clickOn(words) {
    // The window does not trust a click right after another.
    await new Promise(later => setTimeout(later, 900));
    await click(...await placeOf(words));
  }

  const url = `file://${resolve(process.argv[2])}`;
  await open(`${url}#lessons/figure-8`);
  await sees('a lesson opens from a file', 'An entry is on three of the five servers.');
  await press('PageDown');
  await sees('a key goes on in it', '1 of 19');
  if (figures) console.log(await figures());
  await loadAgain();
  await sees('it is still there after loading again', '1 of 19');
  await clickOn('? help');
  await sees('a click on a key presses it', 'type to search');
  await press('Escape');
  await press('W');
  await sees('a letter is typed', 'save as: 11-figure-8-tick-');
  await press('Enter');
  await until('a run is saved', () => readdirSync(folder).some((name) => name.startsWith('11-figure-8-tick-')));
  await evaluate(`void (navigator.clipboard.writeText = async link => { window.copied = link; })`);
  await press('y');
  await sees('a link is copied', 'copied: a link to this moment');
  await until('the clipboard has it', () => evaluate(`window.copied?.includes('#do=')`));
  await evaluate(`void (navigator.clipboard.writeText = () => Promise.reject(), document.execCommand = () => false)`);
  await press('y');
  await sees('a refused copy says so', 'not copied: the link is in the address bar');
  await evaluate(`history.replaceState(null, '', '#lessons/figure-8')`);
  const colours = `new Set(new Uint32Array(document.getElementById('screen').getContext('2d').getImageData(0, 0, 1280, 800).data.buffer)).size`;
  await until('the screen has colours', async () => await evaluate(colours) > 10);
  await press('Escape');
  await evaluate(`document.querySelector('main').style.height = 0`);
  await until('a frame without height has nothing in it', async () => !(await screen()).includes('LEADER'));
  await evaluate(`document.querySelector('main').style.height = ''`);
  await sees('it comes back with its height', 'LEADER');
  if (display) {
    await sees('the keys are there', '? help');
    await display(2);
    await clickOn('? help');
    await sees('a click still hits with another pixel ratio', 'type to search');
    await press('Escape');
    await until('it draws with that ratio', () => evaluate(`document.getElementById('screen').width > 2000`));
  }
  await press(':');
  await sees('a line is open', 'Esc closes');
  await evaluate(`dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', keyCode: 229 }))`);
  await press('z');
  await sees('the Enter that confirms composed text does not run it', ':z');
  await until('an input method draws at the caret', () => evaluate(`document.getElementById('typed').offsetLeft > 0`));
  await press('Escape');
  await press('I');
  const paste = text => evaluate(
    `dispatchEvent(Object.assign(new Event('paste'), { clipboardData: { getData: () => ${JSON.stringify(text)} } }))`);
  await paste('A: 1 1 2\nB: 1 3\nC: 1');
  await sees('pasted logs are previewed', 'Your labels: s1 = A, s2 = B, s3 = C.');
  await press('Enter');
  await sees('they get their answers', 'These logs can occur');
  for (const key of ['2', 'Enter', 's', 's', 's', 's', 's']) await press(key);
  await sees('the winner repairs the logs', 's1 deleted #2-3');
  for (const key of ['3', 'I', ' ', '4']) await press(key);
  await sees('the moment on screen is edited', '+4');
  const pressCtrl = key => evaluate(`dispatchEvent(new KeyboardEvent('keydown', { key: '${key}', ctrlKey: true }))`);
  await paste(' paused');
  await sees('a paste is inserted', 'paused term=4');
  await pressCtrl('u');
  await sees('the rows are cleared', 'All rows are removed');
  await pressCtrl('z');
  await sees('that is undone', 'paused term=4');
  for (const key of ['Escape', 'I']) await press(key);
  await sees('the draft is kept', 'your earlier draft');
  await press('Enter');
  await sees('the run goes on from the edit', 'this is the edited state');
  await evaluate(`(window.setItem = Storage.prototype.setItem, Storage.prototype.setItem = () => { throw new Error('full'); }, 0)`);
  await press('s');
  await sees('a run that cannot be stored is reported', 'this run is not saved');
  for (const key of ['Escape', 'L', '1', 'Enter', 'n']) await press(key);
  await sees('progress that cannot be stored is reported', 'your lesson progress is not saved');
  await until('the earlier progress is kept', () => evaluate(`localStorage.getItem('granary/course') !== null`));
  await evaluate(`(Storage.prototype.setItem = window.setItem, 0)`);
  if (drop) {
    await judgeTraces({ url, folder, open, evaluate, press, drop, screen, until, sees });
    await judgeByKeys({ url, folder, open, evaluate, press, chooseFiles, screen, until, sees });
    await dropOverHttp({ page: process.argv[2], plainHost, folder, open, evaluate, drop, until });
    await open(`${url}#lessons/figure-8`);
  }
  await changeAddresses({ url, folder, open, loadAgain, evaluate, press, drop, screen, until, sees });
  await useSlides({ url, folder, open, loadAgain, evaluate, press, click, resize, prints, ask, screen, until, sees });
  await open(`${url}#lessons/figure-8`);
  await sees('the page opens again', 'Figure 8');
  if (becomePhone) {
    await becomePhone();
    await loadAgain();
    await sees('it fits a phone', '? help');
    await clickOn('help');
    await sees('a tap presses the key beside the button below', 'type to search');
  }
  await answerByTouch({ url, open, evaluate, resizeToPhone, touch, screen, placeOf, until, sees });
  if (tapAt) await tapQuickly({ url, open, evaluate, press, tapAt, ask, resizeToPhone, screen, placeOf, until, sees });
  if (beforeLoading) {
    await beforeLoading('delete window.WebAssembly');
    await loadAgain();
    await until('without WebAssembly it says so', async () => (await evaluate('document.body.innerText')).includes('needs WebAssembly'));
  }
  const others = (await requests()).filter(request => ![url, `file://${folder}/deck.html`].includes(request) && !/^(blob|data):/.test(request) && new URL(request).hostname !== plainHost);
  if (others.length) fail(`it asked for ${others}`);
  else end(0);
}

module.exports = { folder, pause, start, fail, study };
