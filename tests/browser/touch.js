// Answers practice questions with a finger, on phones of several sizes. `student.js` lends the browser.

const SIZES = [[320, 568], [390, 720], [844, 340]];
const wait = milliseconds => new Promise(later => setTimeout(later, milliseconds));

/** `touch` puts a finger on the first of some points, moves it through the others, and lifts it. */
async function answerByTouch({ url, open, evaluate, resizeToPhone, touch, screen, placeOf, until, sees }) {
  const tap = async (words, below = 0) => {
    // The window does not trust a tap right after another.
    await wait(900);
    const [x, y] = await placeOf(words);
    await touch([[x, y + below]]);
  };
  const tries = async () => (await evaluate(`localStorage.getItem('granary/course') ?? ''`)).match(/^practice 41 \S+ \S+ (\S+)/m)?.[1];
  /** Nothing is to happen, so there is nothing to wait for but time. */
  async function staysOpen(what) {
    await wait(800);
    await until(`${what} leaves the question open`, async () => await tries() === '-' && (await screen()).includes('1 of 16'));
  }
  const isSelected = async letter => new RegExp(` ${letter} [^ ]`).test((await screen()).split('1 of 16')[1]);

  for (const [width, height] of SIZES) {
    // The page stores its run when it is left, and the next visit must be a first one.
    await evaluate(`localStorage.clear(), sessionStorage.clear(), Storage.prototype.setItem = () => {}, 0`);
    await open('about:blank');
    await open(`${url}#practice-41`);
    await resizeToPhone(width, height);
    await wait(500);
    await sees(`a problem opens in ${width}x${height}`, 'n  next');
    const next = await placeOf('n  next');
    await touch([next]);
    await touch([next]);
    await sees('two taps on "next" lead to the question', 'A-D');
    await touch([next]);
    await staysOpen('a third tap');

    if (height < width) {
      const [x, y] = await placeOf('Down more'), top = await screen();
      await touch([[x, y], [x, y - 20], [x, y - 45], [x, y - 120]]);
      await until('a swipe scrolls', async () => await screen() !== top && !(await screen()).includes('Down more'));
      await touch([[x, y - 40], [x, y - 20], [x, y], [x + 9, y + 70]]);
      await sees('and scrolls back', 'Down more');
      for (let count = 0; count < 6; count++) await touch([[x, y]]);
      await staysOpen('tapping "Down more" too often');
      // On a busy machine, the third tap above is a slow one. Its message moves this hint, which the taps then miss.
      if ((await screen()).includes('Down more')) await tap('Down more');
      await until('the last answer comes into view', async () => !(await screen()).includes('Down more'));
    }

    await tap('  C  ', 0.7 * await evaluate(`parseFloat(document.getElementById('text').style.lineHeight)`));
    await sees('a tap that slips off C selects an answer', 'Enter  confirm');
    await staysOpen('that');
    if (!await isSelected('C')) await tap('  C  ');
    await until('a tap on C selects that', () => isSelected('C'));
    await staysOpen('that too');
    await tap((await screen()).split('1 of 16')[1].match(/ C [^ ].{3}/)[0]);
    await until('a second tap submits it', async () => await tries() === 'right=3');
    await until('the page with the answer has keys', async () => /2 of 16[^]*wins[^]*n  next.*your answer is C/.test(await screen()));
    await tap('n  next');
    await sees('the next tap goes on', '3 of 16');
  }
}

module.exports = { answerByTouch };
