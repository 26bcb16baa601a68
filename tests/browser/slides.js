// Goes through milestones, saves slides with `W` on the page, and uses them as a reader would.
const { existsSync } = require('fs');

const TITLE = '</title><script>window.hacked=1</script>';
const NOTE = `"'><img src=x onerror=window.hacked=1> &lt; 100%25 #1 ä`;
const VALUE = '<b>&';
const PLAY = [
  `title ${JSON.stringify(TITLE)}`, 'cluster 3', 'elect s1', 'settle', `note ${JSON.stringify(NOTE)}`, `submit set x "${VALUE}"`, 'settle',
  'note "Stored."', `note "${'This slide is larger than the others. '.repeat(25)}"`, 'crash s1', 'note "Down."',
].join('\n');
const COUNT = 5;

async function useSlides({ url, folder, open, loadAgain, evaluate, press, click, ask, until, sees }) {
  await open('about:blank');
  await open(`${url}#play=${encodeURIComponent('cluster 3')}`);
  await sees('a new cluster opens', 'no leader');
  for (const [key, words] of [['n', 'starts an election'], ['n', 'vote for s'], ['n', 'leads term 1'], ['N', 'IN PAST']]) {
    await press(key);
    await sees(`${key} goes to the milestone with "${words}"`, words);
  }

  await open('about:blank');
  await open(`${url}#play=${encodeURIComponent(PLAY)}`);
  await sees('a play with markup opens', '4 pages');
  for (const key of [...'Wdeck.html', 'Enter']) await press(key);
  await until('its slides are saved', () => existsSync(`${folder}/deck.html`));

  const deck = `file://${folder}/deck.html`;
  const is = (what, expression, value) => until(what, async () => await evaluate(expression) === value);
  const visible = `[...document.images].filter(image => image.offsetHeight).map(image => image.id).join()`;
  const shows = (what, number) => is(`${what} leads to slide ${number}`, `${visible} + location.hash`, `${number}#${number}`);
  await open(deck);
  await is('the slides begin with the first', visible, '1');
  await is('every picture can be drawn', `[...document.images].filter(image => image.naturalWidth).length`, COUNT);
  await is('a slide fills the window', `document.images[0].height === innerHeight && document.documentElement.scrollHeight === innerHeight`, true);

  await is('the title stays text', 'document.title', TITLE);
  await is('a note stays text', 'document.images[1].alt', NOTE);
  const pictureHas = (index, text) => `fetch(document.images[${index}].src).then(reply => reply.text())
    .then(svg => new DOMParser().parseFromString(svg, 'image/svg+xml').documentElement.textContent.includes(${JSON.stringify(text)}))`;
  await is('a note is drawn as it was written', pictureHas(1, '100%25'), true);
  await is('so is a value', pictureHas(2, `x=${VALUE}`), true);
  await is('no markup has run', `[window.hacked, document.scripts.length, document.images.length].join()`, `,1,${COUNT}`);

  const turns = [
    ['ArrowLeft', 1], ['ArrowRight', 2], ['ArrowDown', 3], ['PageDown', 4], [' ', 5], [' ', 5],
    ['ArrowLeft', 4], ['ArrowUp', 3], ['PageUp', 2], ['End', 5], ['Home', 1],
  ];
  for (const [key, number] of turns) {
    await press(key);
    await shows(`the key "${key}"`, number);
  }
  await click(640, 400);
  await shows('a click', 2);
  await ask('Emulation.setTouchEmulationEnabled', { enabled: true });
  for (const [x, number] of [[1200, 3], [50, 2]]) {
    await ask('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y: 400 }] });
    await ask('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await shows('a tap', number);
  }
  await ask('Emulation.setTouchEmulationEnabled', { enabled: false });
  for (const [address, number] of [['99', COUNT], ['nonsense', 1], ['4', 4]]) {
    await open(`${deck}#${address}`);
    await is(`#${address} names slide ${number}`, visible, `${number}`);
  }
  await loadAgain();
  await shows('loading again', 4);

  for (const paper of [{ preferCSSPageSize: true }, {}, { landscape: true }]) {
    const pdf = atob((await ask('Page.printToPDF', paper)).data);
    await until(`each slide is one page with ${JSON.stringify(paper)}`, () => pdf.match(/\/Type \/Page\b/g).length === COUNT);
  }

  await ask('Emulation.setScriptExecutionDisabled', { value: true });
  await open('about:blank');
  await open(`${deck}#3`);
  await is('without JavaScript, all slides are there', visible, '1,2,3,4,5');
  await is('and the address scrolls to one', 'scrollY / innerHeight', 2);
  await ask('Emulation.setScriptExecutionDisabled', { value: false });
}

module.exports = { useSlides };
