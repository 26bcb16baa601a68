// What the author of a Raft does with the page: gets the Go file, and has traces judged. `student.js` lends the browser.
const { closeSync, existsSync, ftruncateSync, mkdirSync, openSync, readFileSync, writeFileSync } = require('fs');
const { createServer } = require('http');
const { join } = require('path');
const { serverCount, showsTick } = require('./look.js');

const line = object => JSON.stringify(object) + '\n';
const starts = [1, 2, 3].map(node => line({ raft: 'start', node })).join('');
let calls = 0;
/** The four lines of a request and its reply. */
function call(src, dest, request, reply) {
  const id = ++calls;
  return line({ raft: 'send', src, dest, body: { ...request, msg_id: id } }) + line({ raft: 'recv', src, dest, body: { msg_id: id } })
    + line({ raft: 'send', src: dest, dest: src, body: { ...reply, in_reply_to: id } })
    + line({ raft: 'recv', src: dest, dest: src, body: { in_reply_to: id } });
}
const vote = (candidate, voter) => call(candidate, voter, { type: 'RequestVote', Term: 1, LastLogIndex: 0, LastLogTerm: 0 }, { Term: 1, VoteGranted: true });
/** Server 1 is elected, and commits this many entries. */
function healthy(entries) {
  let text = starts + vote(1, 2);
  for (let index = 0; index < entries; index++) {
    const Entries = [{ Term: 1, Command: `x=${index}` }];
    const append = { type: 'AppendEntries', Term: 1, PrevLogIndex: index, PrevLogTerm: Math.min(index, 1), LeaderCommit: index, Entries };
    text += call(1, 2, append, { Term: 1, Success: true });
  }
  return text;
}
const twoVotes = () => starts + vote(1, 2) + vote(3, 2);

/** `drop` takes the paths of files or folders. `folder` is where the browser saves. */
async function judgeTraces({ url, folder, open, evaluate, press, drop, screen, until, sees }) {
  function file(name, contents) {
    writeFileSync(join(folder, name), contents);
    return join(folder, name);
  }
  const dialog = () => evaluate(`document.querySelector('dialog[open]')?.innerText ?? ''`);
  const dialogSays = (what, words) => until(what, async () => (await dialog()).includes(words));
  const source = path => readFileSync(join(__dirname, '../..', path), 'utf8');

  await open(`${url}#judge`);
  const steps = source('assets/manual/your-raft.md').match(/^perl .*/gm);
  await until('the page has the steps of the manual', async () => { const text = await dialog(); return steps.every(step => text.includes(step)); });
  await dialogSays('it shows the lines of a trace', '{"raft":"start","node":0}');
  await evaluate(`document.getElementById('go-file').click()`);
  const saved = join(folder, 'trace.go');
  await until('it saves the Go file', () => existsSync(saved) && readFileSync(saved, 'utf8') === source('assets/trace/trace.go'));

  await drop(file('votes.log', twoVotes()));
  await sees('a dropped trace opens with its verdict', 'Proved: server 2 votes for');
  await press('s');
  await sees('a key steps through it', 'a rule is broken');
  await press('q');
  await sees('q goes back to the run that was open', '1 What a log is for');

  await drop(file('windows.log', Buffer.from('\ufeff' + twoVotes().replaceAll('\n', '\r\n'), 'utf16le')));
  await sees('a trace in UTF-16 opens', 'of windows.log');
  await drop(file('notes.txt', 'cluster 2; tick 7'));
  await until('a play still opens', async () => serverCount(await screen()) === 2);
  await drop(file('windows.play', Buffer.from('\ufeff# From PowerShell\r\ncluster 4\r\n', 'utf16le')));
  await until('a play in UTF-16 opens', async () => serverCount(await screen()) === 4);
  await drop(file('empty.log', ''));
  await dialogSays('an empty file is explained', 'empty.log: Cannot be judged');
  await until('without a command line', async () => !(await dialog()).includes('granary-tui'));

  await drop(file('names.log', healthy(3).replaceAll('PrevLogIndex', 'pli')));
  await sees('an unknown field is not guessed', 'cannot be judged');
  await evaluate(`document.getElementById('own-raft').click(), document.getElementById('options').focus()`);
  for (const key of [..."--field 'pli=prev_index'", 'Enter']) await press(key);
  await sees('it is read once it is named', 'No broken rule is proved');
  await evaluate(`document.getElementById('options').value = ''`);

  mkdirSync(join(folder, 'traces'));
  file('traces/a.log', healthy(3));
  file('traces/b&amp;.log', twoVotes());
  await drop(join(folder, 'traces'));
  await until('a folder is listed, broken rules first', async () => /b&amp;\.log Proved: .*\s+a\.log No broken rule/.test(await dialog()));
  await evaluate(`document.querySelector('#findings button').click()`);
  await sees('a trace opens from the list', 'of b&amp;.log');

  const lines = healthy(3).trim().split('\n');
  const writer = text => { const { raft, node, src, dest } = JSON.parse(text); return node ?? (raft === 'send' ? src : dest); };
  await drop(...[1, 2, 3].map(node => file(`n${node}.log`, lines.filter(text => writer(text) === node).join('\n') + '\n')));
  await dialogSays('several files are listed', '3 traces');
  await evaluate(`document.getElementById('merge').click()`);
  await sees('they open as one run', 'No broken rule is proved: 4 RPCs');

  const long = file('long.log', healthy(50_000)), droppedAt = Date.now();
  await drop(long);
  await sees('a trace of 200,000 lines opens', 'line 200007');
  console.log(`it took ${Date.now() - droppedAt} ms`);
  const huge = openSync(join(folder, 'huge.log'), 'w');
  ftruncateSync(huge, 257 << 20);
  closeSync(huge);
  await drop(join(folder, 'huge.log'));
  await dialogSays('a file that is too large is refused', 'has 257 MiB, and the page takes at most 256 MiB');
  await press('Escape');
  await press('b');
  await sees('the keys work again after the dialog', 'line 200006');
}

/** Has the traces that `judgeTraces` has made judged, without a mouse. */
async function judgeByKeys({ url, folder, open, evaluate, press, chooseFiles, screen, until, sees }) {
  const isFocused = (what, words) => until(what, () => evaluate(`document.activeElement.matches('dialog[open] button')
    && document.activeElement.textContent === ${JSON.stringify(words)}`));
  await open('about:blank');
  await open(url);
  await sees('a cluster opens', 'no leader');
  for (const key of 'sss') await press(key);
  await press('Ctrl-O');
  await isFocused('a key opens the judge', 'Choose files');
  writeFileSync(join(folder, 'faulty.play'), 'cluster 2\nelct s1');
  await chooseFiles('Enter', join(folder, 'faulty.play'));
  await sees('a play with an error is refused', 'did you mean `elect`?');
  await until('the run stays', async () => showsTick(await screen(), 3));

  await press('Ctrl-O');
  await chooseFiles('Enter', join(folder, 'votes.log'));
  await sees('keys lead to a verdict', 'Proved: server 2 votes for');
  await sees('it names the key for the next file', 'Ctrl-O next file');
  await press('Ctrl-O');
  await isFocused('that key leads back', 'Choose files');
  await chooseFiles('Enter', join(folder, 'traces/a.log'), join(folder, 'traces/b&amp;.log'));
  await isFocused('the first finding of several has the focus', 'b&amp;.log');
  await press('Enter');
  await sees('Enter opens it', 'of b&amp;.log');
  await press('Ctrl-O');
  await isFocused('then the next one has the focus', 'a.log');
  await press('Enter');
  await sees('Enter opens that', 'No broken rule is proved');
  await press('q');
  await until('the run is still there', async () => showsTick(await screen(), 3));

  await open('about:blank');
  await open(`${url}#judge`);
  await isFocused('#judge focuses the button that chooses files', 'Choose files');
  await press('Escape');
  await open(`${url}#judge`);
  await isFocused('it does so again', 'Choose files');
  // The page stores its run when it is left, and the next visit must be a first one.
  await evaluate(`sessionStorage.clear(), Storage.prototype.setItem = () => {}, 0`);
}

/** A class gets the page from a plain web server. This drops the folder that `judgeTraces` has made. */
async function dropOverHttp({ page, plainHost, folder, open, evaluate, drop, until }) {
  const server = createServer((_, response) => response.setHeader('Content-Type', 'text/html').end(readFileSync(page)));
  await new Promise(listening => server.listen(0, '127.0.0.1', listening));
  await open(`http://${plainHost}:${server.address().port}/#judge`);
  await until('the page opens over plain HTTP', () => evaluate(`!isSecureContext && !!document.querySelector('dialog[open]')`));
  await drop(join(folder, 'traces'));
  await until('a folder is listed there too', async () => (await evaluate(`document.getElementById('status').textContent`)).includes('2 traces'));
  server.close();
}

module.exports = { judgeTraces, judgeByKeys, dropOverHttp };
