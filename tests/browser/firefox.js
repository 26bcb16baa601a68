// Opens the page in Firefox as a student would: `node firefox.js PAGE.html`. The browser is `firefox`, or what the
// variable FIREFOX names. It listens for its driver on a port of this machine that is free.
const { mkdirSync, readFileSync, writeFileSync } = require('fs');
const { connect } = require('net');
const { folder, pause, start, fail, study } = require('./student.js');

const profile = `${folder}/profile`;
const SETTINGS = { 'marionette.port': 0, 'browser.download.folderList': 2, 'browser.download.dir': folder };
mkdirSync(profile);
writeFileSync(`${profile}/user.js`, Object.entries(SETTINGS).map(pair => `user_pref(${pair.map(word => JSON.stringify(word))});\n`).join(''));
start(process.env.FIREFOX ?? 'firefox', ['--headless', '--marionette', '--profile', profile], 'ignore');

// Each message is a JSON text with its length in bytes and a colon before it. The first one only greets.
const waiting = new Map();
let driver, count = 0, unread = Buffer.alloc(0);
function hear(data) {
  unread = Buffer.concat([unread, data]);
  for (;;) {
    const begin = unread.indexOf(':') + 1, end = begin + Number(unread.subarray(0, begin - 1));
    if (!begin || unread.length < end) return;
    const [, id, error, result] = [JSON.parse(unread.subarray(begin, end))].flat();
    unread = unread.subarray(end);
    if (error) fail(JSON.stringify(error));
    waiting.get(id)?.(result);
  }
}
function ask(command, params = {}) {
  const id = ++count, message = JSON.stringify([0, id, `WebDriver:${command}`, params]);
  driver.write(`${Buffer.byteLength(message)}:${message}`);
  return new Promise(answer => waiting.set(id, answer));
}
/** It writes down its port once it listens. */
async function port() {
  for (let tries = 0; tries < 600; tries++) {
    try { return Number(readFileSync(`${profile}/MarionetteActivePort`, 'utf8')); } catch { await pause(); }
  }
  fail('Firefox does not listen');
  return new Promise(() => {});
}

const KEYS = { PageDown: '\ue00f', Escape: '\ue00c', Enter: '\ue007' };
const act = (type, ...actions) => ask('PerformActions', { actions: [{ type, id: type, actions }] });
const press = key => act('key', ...['keyDown', 'keyUp'].map(type => ({ type, value: KEYS[key] ?? key })));
const click = (x, y) => act('pointer', { type: 'pointerMove', x: Math.round(x), y: Math.round(y) }, ...['pointerDown', 'pointerUp'].map(type => ({ type, button: 0 })));
const evaluate = async expression => (await ask('ExecuteScript', { script: `return ${expression}`, args: [], sandbox: null })).value;
function touch(points) {
  const [first, ...moves] = points.map(([x, y]) => ({ type: 'pointerMove', x: Math.round(x), y: Math.round(y) }));
  const actions = [first, { type: 'pointerDown', button: 0 }, ...moves, { type: 'pointerUp', button: 0 }];
  return ask('PerformActions', { actions: [{ type: 'pointer', id: 'finger', parameters: { pointerType: 'touch' }, actions }] });
}
async function resize(width, height) {
  const [frameWidth, frameHeight] = await evaluate('[outerWidth - innerWidth, outerHeight - innerHeight]');
  await ask('SetWindowRect', { width: width + frameWidth, height: height + frameHeight });
}
/** A window cannot be as narrow as a phone, so the page gets only a part of it. */
const resizeToPhone = (width, height) => evaluate(`void (document.body.style.cssText += 'width: ${width}px; height: ${height - 20}px')`);
const requests = () => evaluate(`performance.getEntriesByType('resource').map(entry => entry.name)`);
const PAPERS = [{}, { orientation: 'landscape' }, { page: { width: 18.2, height: 11.2 }, margin: { top: 0, bottom: 0, left: 0, right: 0 } }];
async function prints() {
  const pdfs = [];
  for (const paper of PAPERS) pdfs.push((await ask('Print', paper)).value);
  return pdfs;
}

(async () => {
  driver = connect(await port(), '127.0.0.1').on('data', hear).on('error', fail);
  await ask('NewSession');
  await study({ open: url => ask('Navigate', { url }), loadAgain: () => ask('Refresh'), evaluate, press, click, touch, resize, resizeToPhone, requests, prints });
})();
