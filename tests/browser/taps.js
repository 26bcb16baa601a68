// Taps twice in quick succession, and beside the keys. Nothing may be scored, skipped or undone. `student.js` lends the browser.
const { readClock } = require('./look.js');

const GAPS = [50, 100, 150, 250, 400];
const wait = milliseconds => new Promise(later => setTimeout(later, milliseconds));
/** Longer than the window waits before it trusts another tap. */
const pause = () => wait(900);

async function tapQuickly({ url, open, evaluate, press, tapAt, ask, resizeToPhone, screen, placeOf, until, sees }) {
  /** Each tap carries its time, so that the gaps stay exact however late a busy machine delivers it. */
  async function tap(place, count = 1, gap = 0) {
    await pause();
    const start = Date.now();
    for (let index = 0; index < count; index++) {
      const time = start + index * gap;
      await wait(time - Date.now());
      await tapAt(place, time / 1000);
    }
    await pause();
  }
  async function begin(address, words, width = 390, height = 720) {
    // The page stores its run when it is left, and the next visit must be a first one.
    await evaluate(`localStorage.clear(), sessionStorage.clear(), Storage.prototype.setItem = () => {}, 0`);
    await open('about:blank');
    await resizeToPhone(width, height);
    await open(`${url}#${address}`);
    await sees(`${address || 'a new cluster'} opens`, words);
  }
  const QUESTION = 'do=open practice 41 at page 1';
  const tries = async () => (await evaluate(`localStorage.getItem('granary/course') ?? ''`)).match(/^practice 41 \S+ \S+ (\S+)/m)?.[1];
  const staysOpen = what => until(`${what} leaves the question open`, async () => await tries() === '-' && (await screen()).includes('1 of 16'));
  const tick = async () => readClock(await screen()).tick;

  for (const gap of GAPS) {
    await begin(QUESTION, 'n skip');
    const skip = await placeOf('skip'), answer = await placeOf('  C  ');
    await tap(skip, 3, gap);
    await sees('a tap on "skip" asks for another', 'click again to skip');
    await staysOpen(`tapping "skip" every ${gap} ms`);
    await tap(answer, 3, gap);
    await sees('a tap on an answer selects it', 'Enter  confirm');
    await staysOpen(`tapping an answer every ${gap} ms`);
    await tap(answer, 2, gap);
    await until('a later tap submits it', async () => await tries() === 'right=3');
    await sees('and its double turns no page', '2 of 16');

    await begin('', 'x crash s1', 844, 340);
    await press('2');
    await sees('s2 is selected', 'x crash s2');
    await tap(await placeOf('crash s2'), 2, gap);
    await sees(`two taps on "x crash s2", ${gap} ms apart, crash it`, 'r restart s2');
  }

  await begin(QUESTION, 'n skip');
  const [skipX, footerY] = await placeOf('skip');
  for (const below of [12, 30]) {
    await tap([skipX, footerY + below]);
    await tap([skipX, footerY + below]);
  }
  await staysOpen('tapping the blank strip under "skip"');
  await tap(await placeOf('  C  '));
  await sees('an answer is selected', 'Enter  confirm');
  await tap([(await placeOf('confirm'))[0], footerY + 20]);
  await staysOpen('tapping the blank strip under "confirm"');
  const skip = await placeOf('skip');
  await tap(skip);
  await tap(skip);
  await until('two deliberate taps skip', async () => await tries() === 'skipped');

  await begin('', 's tick', 844, 340);
  const tickKey = await placeOf('s tick');
  // The page drops a quick tap that a busy machine has held up, so this may take several tries.
  await until('quick taps on "s tick" all count', async () => {
    const before = await tick();
    await tap(tickKey, 3, 150);
    return await tick() === before + 3;
  });

  // What a keyboard leaves of a phone in landscape.
  for (const [width, height] of [[844, 170], [740, 130], [640, 90]]) {
    await begin('', 's tick', width, 340);
    await press(':');
    await resizeToPhone(width, height);
    for (const key of 'tick 7') await press(key);
    await until(`the prompt is in view in ${width}x${height}`, async () => {
      const lines = (await screen()).split('\n');
      if (lines.length > 15 || !lines.at(-1).includes(':tick 7')) return false;
      const [, y] = await placeOf(':tick 7');
      return y > 0 && y < height;
    });
    await press('Enter');
    await until('it runs', async () => await tick() === 7);
  }
}

module.exports = { tapQuickly };
