// Opens the page in Chromium as a student would: `node chromium.js PAGE.html`. The browser is `chromium`, or what the
// variable CHROMIUM names. It is driven through a pipe, so nothing is installed.
const { folder, start, fail, study } = require('./student.js');

const QUIET = ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'];
// Chromium does not start as root with its sandbox.
const sandbox = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
// A browser trusts `localhost`, so plain HTTP needs another name for this machine.
const plainHost = 'class.test';
const words = ['--headless', `--host-resolver-rules=MAP ${plainHost} 127.0.0.1`, '--no-proxy-server', '--remote-debugging-pipe', `--user-data-dir=${folder}/profile`, ...QUIET, ...sandbox];
const browser = start(process.env.CHROMIUM ?? 'chromium', words, ['ignore', 'ignore', 'ignore', 'pipe', 'pipe']);

// Each message is a JSON text with a zero byte after it.
const waiting = new Map(), requests = [];
let session, count = 0, unread = '', hasLoaded, hasOpenedChooser;
browser.stdio[4].setEncoding('utf8').on('data', data => {
  const messages = (unread + data).split('\0');
  unread = messages.pop();
  for (const { id, method, params, result, error } of messages.map(JSON.parse)) {
    if (method === 'Runtime.exceptionThrown') fail(JSON.stringify(params));
    if (method === 'Inspector.targetCrashed') fail('the tab has crashed');
    if (method === 'Page.loadEventFired') hasLoaded?.();
    if (method === 'Page.fileChooserOpened') hasOpenedChooser?.(params);
    if (method === 'Network.requestWillBeSent') requests.push(params.request.url);
    if (error) fail(JSON.stringify(error));
    waiting.get(id)?.(result);
  }
});
function ask(method, params = {}) {
  const id = ++count;
  browser.stdio[3].write(JSON.stringify({ id, method, params, sessionId: session }) + '\0');
  return new Promise(answer => waiting.set(id, answer));
}

const evaluate = async expression => (await ask('Runtime.evaluate', { expression, awaitPromise: true })).result.value;
const KEYS = { PageUp: 33, PageDown: 34, End: 35, Home: 36, ArrowLeft: 37, ArrowUp: 38, ArrowRight: 39, ArrowDown: 40, Escape: 27, Enter: 13 };
const CTRL = 2;
function keyEvent(key) {
  if (key === 'Ctrl-O') return { key: 'o', code: 'KeyO', windowsVirtualKeyCode: 79, modifiers: CTRL };
  // A button reacts to the text of Enter.
  if (key in KEYS) return { key, code: key, windowsVirtualKeyCode: KEYS[key], text: key === 'Enter' ? '\r' : undefined };
  return { key, text: key };
}
async function press(key) {
  const event = keyEvent(key);
  await ask('Input.dispatchKeyEvent', { type: 'keyDown', ...event });
  await ask('Input.dispatchKeyEvent', { type: 'keyUp', ...event });
}
const display = deviceScaleFactor => ask('Emulation.setDeviceMetricsOverride', { width: 1280, height: 800, deviceScaleFactor, mobile: false });
const beforeLoading = source => ask('Page.addScriptToEvaluateOnNewDocument', { source });
let isPhone = false;
const resize = (width, height, deviceScaleFactor = 1, mobile = false) => ask('Emulation.setDeviceMetricsOverride', { width, height, deviceScaleFactor, mobile });
const resizeToPhone = (width, height) => resize(width, height, 3, true);
async function becomePhone() {
  isPhone = true;
  await resizeToPhone(390, 760);
  await ask('Emulation.setTouchEmulationEnabled', { enabled: true });
}
/** Sends both ends of a tap at once, or a busy machine would make it a long press. `timestamp` is in seconds. */
const tapAt = ([x, y], timestamp) => Promise.all([
  ask('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y }], timestamp }),
  ask('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [], timestamp }),
]);
async function touch(points) {
  if (points.length === 1) return tapAt(points[0]);
  for (const [index, [x, y]] of points.entries()) {
    await ask('Input.dispatchTouchEvent', { type: index ? 'touchMove' : 'touchStart', touchPoints: [{ x, y }] });
  }
  await ask('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
}
async function click(x, y) {
  if (isPhone) return touch([[x, y]]);
  for (const type of ['mousePressed', 'mouseReleased']) await ask('Input.dispatchMouseEvent', { type, x, y, button: 'left', clickCount: 1 });
}
async function drop(...files) {
  const data = { items: [], files, dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop']) await ask('Input.dispatchDragEvent', { type, x: 300, y: 200, data });
}
/** Presses a key that must open the browser's dialog for files, and chooses these there. */
async function chooseFiles(key, ...files) {
  await ask('Page.setInterceptFileChooserDialog', { enabled: true });
  const chooser = new Promise(opened => { hasOpenedChooser = opened; });
  await press(key);
  await ask('DOM.setFileInputFiles', { files, backendNodeId: (await chooser).backendNodeId });
}
async function open(url) {
  // A request that is sent while one page replaces another may never be answered.
  const load = new Promise(loaded => { hasLoaded = loaded; });
  const { loaderId } = await ask('Page.navigate', { url });
  // A new fragment alone loads nothing.
  if (loaderId) await load;
}
async function loadAgain() {
  // Nothing can be asked of a page that is about to go.
  const again = new Promise(loaded => { hasLoaded = loaded; });
  await ask('Page.reload');
  await again;
}
const PAPERS = [{ preferCSSPageSize: true }, {}, { landscape: true }];
async function prints() {
  const pdfs = [];
  for (const paper of PAPERS) pdfs.push((await ask('Page.printToPDF', paper)).data);
  return pdfs;
}

/** Notes in the page when its first frame was drawn, and how long the last key took. */
const stopwatch = `(() => {
  const draw = CanvasRenderingContext2D.prototype.fillText;
  let pressed = 0;
  CanvasRenderingContext2D.prototype.fillText = function (...text) {
    draw.apply(this, text);
    window.firstFrame ??= performance.now();
    if (pressed) [window.keyTook, pressed] = [performance.now() - pressed, 0];
  };
  addEventListener('keydown', () => { pressed = performance.now(); }, true);
})()`;
const figures = () => evaluate('`first frame after ${firstFrame.toFixed()} ms, a key drawn after ${keyTook.toFixed(1)} ms`');

(async () => {
  const { targetId } = await ask('Target.createTarget', { url: 'about:blank' });
  session = (await ask('Target.attachToTarget', { targetId, flatten: true })).sessionId;
  await Promise.all(['Page', 'Runtime', 'Network', 'Inspector'].map(part => ask(`${part}.enable`)));
  await ask('Browser.setDownloadBehavior', { behavior: 'allow', downloadPath: folder });
  await display(1);
  await beforeLoading(stopwatch);
  await study({ open, loadAgain, evaluate, press, click, touch, tapAt, resize, resizeToPhone, requests: () => requests, figures, display, drop, chooseFiles, plainHost, beforeLoading, becomePhone, prints, ask });
})();
