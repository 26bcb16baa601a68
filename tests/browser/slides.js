// Goes through milestones, saves slides with `W` on the page, and uses them as a reader would. Every browser prints
// them. The rest needs Chromium's protocol.
const { existsSync, readFileSync } = require('fs');
const { inflateSync } = require('zlib');
const { readClock } = require('./look.js');

const TITLE = '</title><script>window.hacked=1</script>';
const NOTE = `"'><img src=x onerror=window.hacked=1> &lt; 100%25 #1 ä`;
const VALUE = '<b>&';
const HEBREW = ['שלום', 'עולם'];
const PLAY = [
  `title ${JSON.stringify(TITLE)}`, 'cluster 3', 'elect s1', 'settle', `note ${JSON.stringify(NOTE)}`, `submit set x "${VALUE}"`, 'settle',
  'note "Stored."', `note "${'This slide is larger than the others. '.repeat(25)}"`, 'crash s1', `note "${HEBREW.join(' s1 ו x=5 ')}"`,
].join('\n');
const COUNT = 5;
const VISIBLE = `[...document.querySelectorAll('section')].filter(slide => slide.offsetHeight).map(slide => slide.id).join()`;

/** A PDF may keep its pages in compressed streams. */
function pageCount(base64) {
  const pdf = Buffer.from(base64, 'base64').toString('latin1');
  const streams = [...pdf.matchAll(/\/ObjStm[^]*?stream\r?\n([^]*?)endstream/g)].map(([, data]) => inflateSync(Buffer.from(data, 'latin1')));
  return [pdf, ...streams].join().match(/\/Type\s*\/Page\b/g).length;
}

async function useSlides({ url, folder, open, loadAgain, evaluate, press, click, resize, prints, ask, screen, until, sees }) {
  await open('about:blank');
  await open(`${url}#play=${encodeURIComponent('cluster 3')}`);
  await sees('a new cluster opens', 'no leader');
  for (const [key, words] of [['n', 'starts an election'], ['n', 'vote for s'], ['n', 'becomes leader of term 1']]) {
    await press(key);
    await sees(`${key} goes to the milestone with "${words}"`, words);
  }
  await press('N');
  await until('N goes back in time', async () => readClock(await screen())?.isInPast);

  await open('about:blank');
  await open(`${url}#play=${encodeURIComponent(PLAY)}`);
  await sees('a play with markup opens', '4 pages');
  for (const key of [...'Wdeck.html', 'Enter']) await press(key);
  const file = `${folder}/deck.html`;
  await until('its slides are saved', () => existsSync(file) && readFileSync(file, 'utf8').endsWith('</html>\n'));

  const is = (what, expression, value) => until(what, async () => await evaluate(expression) === value);
  const shows = (what, number) => is(`${what} leads to slide ${number}`, `${VISIBLE} + location.hash`, `${number}#${number}`);
  const browser = { deck: `file://${file}`, open, loadAgain, evaluate, press, click, resize, ask, until, is, shows };
  await open(browser.deck);
  await is('the slides begin with the title', VISIBLE, '0');
  await is('every picture can be drawn', `[...document.images].filter(image => image.naturalWidth).length`, COUNT);
  const counts = (await prints()).map(pageCount);
  await until(`each slide is one page on each paper: ${counts}`, () => counts.every(count => count === COUNT));
  await checkTexts(browser);
  await project(browser);
  if (!ask) return;
  await turnOnDesktop(browser);
  await readWithoutPicture(browser);
  await readOnSmallScreens(browser);
  await readWithoutScript(browser);
}

async function checkTexts({ is, ask }) {
  await is('the title stays text', `document.title + document.querySelector('h1').textContent`, TITLE + TITLE);
  await is('a note stays text', `document.getElementById('1').querySelector('p').textContent`, NOTE);
  await is('so does a value', `document.getElementById('2').querySelector('table').textContent.includes(${JSON.stringify(`x=${VALUE}`)})`, true);
  const picture = index => `new DOMParser().parseFromString(decodeURIComponent(document.images[${index}].src.replace(/^[^,]*,/, '')), 'image/svg+xml').documentElement`;
  const pictureHas = (index, text) => `${picture(index)}.textContent.includes(${JSON.stringify(text)})`;
  await is('a note is drawn as it was written', pictureHas(1, '100%25'), true);
  await is('so is a value', pictureHas(2, `x=${VALUE}`), true);
  await is('no markup has run', `[window.hacked, document.scripts.length, document.images.length].join()`, `,1,${COUNT}`);
  // Firefox draws the command correctly, but reports its letters in reverse order.
  const letters = JSON.stringify([HEBREW[0][0], HEBREW[0].at(-1), 's', ...ask ? '5=x' : '=', HEBREW[1][0]]);
  await is('Hebrew is drawn from right to left, and a command in it from left to right', `(() => {
    const svg = document.body.appendChild(${picture(COUNT - 1)});
    const text = [...svg.querySelectorAll('text')].find(text => text.textContent.includes(${letters}[0]));
    const lefts = ${letters}.map(letter => text.getExtentOfChar(text.textContent.indexOf(letter)).x);
    svg.remove();
    return lefts.slice(1).every((left, index) => left < lefts[index]);
  })()`, true);
}

async function project({ deck, open, press, resize, is, shows }) {
  for (const [width, height] of [[800, 600], [960, 900], [1024, 768], [1280, 720], [1920, 1080], [1280, 800]]) {
    await resize(width, height);
    await open(`${deck}#3`);
    const sizes = `[document.images[3].width, document.images[3].height, document.documentElement.scrollHeight].join()`;
    await is(`the picture fills a window of ${width}x${height}`, sizes, [width, height, height].join());
    await press('PageDown');
    await shows('one PageDown', 4);
  }
  await open(`${deck}#0`);
}

async function turnOnDesktop({ deck, open, loadAgain, press, click, is, shows }) {
  await is('a slide fills the window', `document.images[0].height === innerHeight && document.documentElement.scrollHeight === innerHeight`, true);
  const turns = [
    ['ArrowLeft', 0], ['ArrowRight', 1], ['ArrowDown', 2], ['PageDown', 3], [' ', 4], [' ', 4],
    ['ArrowLeft', 3], ['ArrowUp', 2], ['PageUp', 1], ['End', 4], ['Home', 0],
  ];
  for (const [key, number] of turns) {
    await press(key);
    await shows(`the key "${key}"`, number);
  }
  await click(640, 400);
  await shows('a click', 1);
  for (const [address, number] of [['99', COUNT - 1], ['nonsense', 0], ['3', 3]]) {
    await open(`${deck}#${address}`);
    await is(`#${address} names slide ${number}`, VISIBLE, `${number}`);
  }
  await loadAgain();
  await shows('loading again', 3);
}

async function readWithoutPicture({ deck, open, ask, until, is }) {
  // A link to a text searches in the same way as the reader does.
  await open('about:blank');
  await open(`${deck}#:~:text=Stored`);
  await is('a search turns to the slide with its text', VISIBLE, '2');
  const nodes = (await ask('Accessibility.getFullAXTree')).nodes.filter(node => !node.ignored);
  const heard = nodes.map(node => `${node.role.value}: ${node.name?.value}`);
  for (const words of ['heading: 2 of 4', 'StaticText: Stored.', 'columnheader: log', 'rowheader: s3', 'cell: leader', `x=${VALUE}`, 'button: Next']) {
    await until(`a screen reader gets "${words}"`, () => heard.some(text => text.includes(words)));
  }
  await until('and nothing of the other slides', () => !heard.some(text => text.includes('larger')));
}

async function readOnSmallScreens({ deck, open, evaluate, press, click, resize, ask, is, shows }) {
  const isLegible = `['p', 'td'].map(tag => document.getElementById('2').querySelector(tag)).every(element => {
    const { left, top, height } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(left + 2, top + height / 2)) && parseFloat(getComputedStyle(element).fontSize) >= 16;
  }) && document.documentElement.scrollWidth <= innerWidth`;
  await open('about:blank');
  await open(`${deck}#2`);
  await is('a large window shows only the picture', isLegible, false);
  await resize(1093, 500, 1.25, false);
  await is('so does a small laptop', `document.images[2].height === innerHeight && !(${isLegible})`, true);
  await resize(960, 900, 2, false);
  await is('and half of a dense screen', `document.images[2].width === innerWidth && !(${isLegible})`, true);
  for (const [width, height] of [[960, 540], [640, 400]]) {
    await resize(width, height, 2, false);
    await is(`a window of ${2 * width} pixels at 200% shows the text`, isLegible, true);
  }
  await press('ArrowDown');
  await is('Down scrolls there', `(scrollY > 0) + location.hash`, 'true#2');
  await press('PageDown');
  await shows('but PageDown', 3);

  await resize(390, 760, 3, true);
  await ask('Emulation.setTouchEmulationEnabled', { enabled: true });
  await open('about:blank');
  await open(`${deck}#2`);
  await is('a phone shows the text', isLegible, true);
  const touches = [
    ['a swipe to the right', [[150, 300], [220, 305], [300, 310]], 1], ['a swipe to the left', [[300, 300], [220, 300], [150, 300]], 2],
    ['a swipe down', [[300, 100], [270, 200], [240, 400]], 2], ['a tap on the left', [[50, 100]], 1], ['a tap', [[300, 100]], 2],
  ];
  for (const [what, points, number] of touches) {
    for (const [index, [x, y]] of points.entries()) {
      await ask('Input.dispatchTouchEvent', { type: index ? 'touchMove' : 'touchStart', touchPoints: [{ x, y }] });
    }
    await ask('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await shows(what, number);
  }
  await ask('Emulation.setTouchEmulationEnabled', { enabled: false });
  await click(50, await evaluate(`document.querySelector('button').getBoundingClientRect().top + 10`));
  await shows('the button "Previous"', 1);
  await resize(1280, 800, 1, false);
}

async function readWithoutScript({ deck, open, ask, is }) {
  await ask('Emulation.setScriptExecutionDisabled', { value: true });
  await open('about:blank');
  await open(`${deck}#2`);
  await is('without JavaScript, all slides are there', VISIBLE, '0,1,2,3,4');
  await is('and the address scrolls to one', 'scrollY / innerHeight', 2);
  await ask('Emulation.setScriptExecutionDisabled', { value: false });
}

module.exports = { useSlides };
