/** The dialog "Judge your own Raft": it takes the files that are dropped or chosen, and lists what the judge finds in them. */
class JudgeDialog {
  /** The most bytes of one run. Its files are held in memory, and the page does not respond while they are judged. */
  static RUN_BYTES_MAX = 256 << 20;
  /** Hidden files, and those that operating systems and archivers leave in folders, as in `src/cli/sources.rs`. */
  static SKIPPED_NAMES = /^(\.|~\$)|^(desktop\.ini|(eh)?thumbs\.db|icon\r|pax_global_header)$|zone\.identifier$/i;

  /**
   * `granary` can `openPlay` (a file, if it is one), `summarize` and `openTrace` (the files of one run, with the options).
   * A finding is `{ needsAttention, text }`: `summarize` always gives one, and `openTrace` if it opens nothing.
   */
  constructor(granary) {
    const byId = id => document.getElementById(id);
    Object.assign(this, { granary, dialog: byId('judge-dialog'), status: byId('status'), list: byId('findings'), files: [], round: 0 });
    const chooser = byId('chooser');
    byId('close').onclick = () => this.close();
    this.choose = byId('choose');
    this.choose.onclick = () => chooser.click();
    chooser.onchange = () => {
      this.take([...chooser.files]);
      // Choosing the same file again, after another test run, must count as a change.
      chooser.value = '';
    };
    this.options = byId('options');
    this.options.onkeydown = event => { if (event.key === 'Enter') this.take(this.files); };
    this.merge = byId('merge');
    this.merge.onclick = () => this.openTrace(this.files);
  }

  get isOpen() {
    return this.dialog.open;
  }

  /** Opens the dialog with the focus on the next file of the list, or else on the button that chooses files. */
  show() {
    if (this.isOpen) return;
    this.dialog.showModal();
    const next = this.lastOpened?.isConnected ? this.lastOpened.nextElementSibling : this.list.firstElementChild;
    (next?.querySelector('button') ?? this.choose).focus();
  }

  close() {
    this.dialog.close();
  }

  /** Takes what was dropped: files, or folders that hold files. */
  async drop({ items }) {
    // The items are gone once the event is over, so they are all looked at before anything is awaited.
    const dropped = [...items].filter(item => item.kind === 'file').map(JudgeDialog.filesOf);
    if (!dropped.length) return;
    const files = await Promise.all(dropped).then(lists => lists.flat(), () => undefined);
    if (!files) await this.tell('This browser cannot look into the folder. Drop its files instead.');
    else if (!files.length) await this.tell('This folder has no files.');
    else await this.take(files);
  }

  /** The dropped file itself, or the files of a folder without hidden and system files. */
  static async filesOf(item) {
    const folder = item.webkitGetAsEntry?.();
    if (!folder?.isDirectory) return [item.getAsFile()];
    const files = [];
    if (item.getAsFileSystemHandle && isSecureContext) {
      // Only this works in Chromium if the page was opened from a file. Over plain HTTP it crashes the tab.
      for await (const handle of (await item.getAsFileSystemHandle()).values()) {
        if (handle.kind === 'file') files.push(await handle.getFile());
      }
    } else {
      const reader = folder.createReader();
      const nextBatch = () => new Promise((resolve, reject) => reader.readEntries(resolve, reject));
      for (let batch = await nextBatch(); batch.length; batch = await nextBatch()) {
        for (const entry of batch.filter(entry => entry.isFile)) files.push(await new Promise((resolve, reject) => entry.file(resolve, reject)));
      }
    }
    return files.filter(file => !JudgeDialog.SKIPPED_NAMES.test(file.name));
  }

  /** Opens one file at once, and lists several. */
  async take(files) {
    if (!files.length) return;
    if (files.length === 1 && await this.granary.openPlay(files[0]).catch(() => false)) {
      this.close();
      return;
    }
    this.round++;
    this.files = files.sort((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }));
    this.list.replaceChildren();
    this.merge.hidden = files.length === 1;
    await (files.length === 1 ? this.openTrace(files) : this.listFindings(files));
  }

  async openTrace(files) {
    const name = files.length === 1 ? files[0].name : `${files.length} files as one run`;
    await this.tell(`Judging ${name}...`);
    const refusal = await this.judge(files, this.granary.openTrace);
    if (refusal) return this.tell(`${name}: ${refusal.text}`);
    this.status.textContent = `Last opened: ${name}.`;
    this.close();
  }

  /** Judges each file as a run of its own. Those that need attention come first. */
  async listFindings(files) {
    const { round } = this;
    for (const [index, file] of files.entries()) {
      this.status.textContent = `Judging ${file.name} (${index + 1} of ${files.length})...`;
      if (index === 0) this.show();
      await JudgeDialog.drawn();
      const { needsAttention, text } = await this.judge([file], this.granary.summarize);
      // Other files have been dropped meanwhile.
      if (round !== this.round) return;
      const item = document.createElement('li'), button = document.createElement('button');
      button.textContent = file.name;
      button.onclick = () => {
        this.lastOpened = item;
        this.openTrace([file]);
      };
      item.append(button, ` ${text}`);
      item.className = needsAttention ? 'attention' : 'fine';
      this.list.insertBefore(item, needsAttention ? this.list.querySelector('.fine') : null);
    }
    this.status.textContent = `${files.length} traces, each judged as a run of its own. Choose one to open it.`;
    if (document.activeElement === this.choose) this.list.querySelector('button').focus();
  }

  /** Lets `action` judge the files of one run, unless they are too large or cannot be read. */
  async judge(files, action) {
    const bytes = files.reduce((sum, file) => sum + file.size, 0), mebibytes = count => `${Math.ceil(count / 2 ** 20)} MiB`;
    if (bytes > JudgeDialog.RUN_BYTES_MAX) {
      const text = `This trace has ${mebibytes(bytes)}, and the page takes at most ${mebibytes(JudgeDialog.RUN_BYTES_MAX)}. `
        + 'Drop only its first lines, or use the program granary-tui, which takes any size.';
      return { needsAttention: true, text };
    }
    try {
      return await action(files, this.options.value);
    } catch (error) {
      return { needsAttention: true, text: `It cannot be read (${error.name}). If it has changed since you dropped it, drop it again.` };
    }
  }

  /** Shows a message, and waits until it is on the screen. */
  tell(message) {
    this.status.textContent = message;
    this.show();
    return JudgeDialog.drawn();
  }

  /** A hidden tab draws no frames, so there is a timer too. */
  static drawn() {
    return new Promise(resolve => {
      requestAnimationFrame(() => setTimeout(resolve));
      setTimeout(resolve, 100);
    });
  }
}
