// Follows links, changes the address, and goes back. No run may be lost on the way. `student.js` lends the browser.
const { writeFileSync } = require('fs');
const { readClock, serverCount, showsTick } = require('./look.js');

async function changeAddresses({ url, folder, open, loadAgain, evaluate, press, drop, screen, until, sees }) {
  const type = async (...keys) => { for (const key of keys) await press(key); };
  const goTo = hash => evaluate(`void (location.hash = ${JSON.stringify(hash)})`);
  const seesOwnRun = what => until(what, async () => {
    const shown = await screen();
    return showsTick(shown, 2) && shown.includes('s4 down');
  });

  await open('about:blank');
  await open(url);
  await sees('a new cluster opens', 'no leader');
  await type(...'ss4x');
  await seesOwnRun('the user has a run');
  for (const time of ['first', 'second']) {
    await goTo('judge');
    await until(`#judge opens the judge a ${time} time`, () => evaluate(`document.activeElement.id === 'choose'`));
    await type('Escape');
    await until('Esc closes it', () => evaluate(`!document.querySelector('dialog[open]')`));
  }
  for (const [hash, words] of [['figure-88', 'there is no play'], ['do=elct s1', 'did you mean `elect`']]) {
    await goTo(hash);
    await sees(`#${hash} is refused`, words);
    await seesOwnRun('the run stays');
  }
  await loadAgain();
  await seesOwnRun('also after a reload');
  await goTo('practice-41');
  await sees('another address opens a problem', 'Six exam questions');
  await type('n');
  await sees('it has a question', 'A-D');
  await evaluate('history.back()');
  await seesOwnRun('Back returns to the run');
  await evaluate('history.forward()');
  await sees('Forward returns to the question', 'A-D');
  await loadAgain();
  await sees('so does a reload', 'A-D');

  await evaluate(`void (navigator.clipboard.writeText = async link => { window.copied = link; })`);
  await type('y');
  await sees('a link to it is copied', 'copied');
  const link = await evaluate('window.copied');
  await evaluate('history.back()');
  await seesOwnRun('Back returns to the run after a reload too');
  if (drop) {
    writeFileSync(`${folder}/dropped.play`, 'cluster 2');
    await drop(`${folder}/dropped.play`);
    await until('a dropped play opens', async () => serverCount(await screen()) === 2);
    await type('L', 'u');
    await seesOwnRun('the run is still open below it');
  }
  await open('about:blank');
  await open(link);
  await until('the link opens the question', async () => /Practice 41.*1 of 16[^]*A-D/.test(await screen()));

  for (const [hash, words] of [['lesson-1', '1 What a log is for'], ['challenge-1', ' pages'], ['chaos', 'chaos is on']]) {
    await goTo(hash);
    await until(`#${hash} opens`, async () => (await screen()).includes(words) && (hash === 'lesson-1' || !(await screen()).includes('a log is for')));
  }
  await type(...':chaos', 'Enter', ...':lesson 2', 'Enter');
  await sees('a lesson opens after chaos', '2 First election');
  await open(`${url}#chaos`);
  await loadAgain();
  await until('it stays without chaos', async () => {
    const shown = await screen();
    return readClock(shown)?.isPaused && shown.includes('2 First election');
  });
}

module.exports = { changeAddresses };
