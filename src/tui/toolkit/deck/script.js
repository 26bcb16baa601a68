// Shows one slide at a time. Without this script, they stand one below the other.
const slides = [...document.querySelectorAll('section')];
const MOVES = {
  ArrowRight: 1, ArrowDown: 1, PageDown: 1, ' ': 1, n: 1, End: Infinity,
  ArrowLeft: -1, ArrowUp: -1, PageUp: -1, N: -1, Home: -Infinity,
};
// Clickers send PageDown and PageUp, so those always turn the slide.
const SCROLLING_KEYS = ['ArrowDown', 'ArrowUp', ' '];
const SWIPE_PIXELS_MIN = 50;
let current, touchStart;

function show(index) {
  current = Math.max(0, Math.min(index, slides.length - 1));
  // The browser's search looks into slides that are hidden in this way.
  slides.forEach(slide => { slide.hidden = slide === slides[current] ? false : 'until-found'; });
}
function move(count) {
  show(current + count);
  location.replace(`#${slides[current].id}`);
}
function followAddress() {
  const id = location.hash.slice(1);
  // A play that switches a rule can repeat a page number.
  if (slides[current]?.id === id) return;
  const index = slides.findIndex(slide => slide.id === id);
  show(index >= 0 ? index : slides.findLastIndex(slide => Number(slide.id) <= parseInt(id, 10)));
}
const canScroll = count => count < 0 ? scrollY >= 1 : scrollY + innerHeight < document.documentElement.scrollHeight - 1;

addEventListener('keydown', event => {
  const count = event.key === ' ' && event.shiftKey ? -1 : MOVES[event.key];
  if (!count || event.altKey || event.ctrlKey || event.metaKey) return;
  if (SCROLLING_KEYS.includes(event.key) && canScroll(count)) return;
  if (event.key === ' ' && event.target.matches('button')) return;
  event.preventDefault();
  move(count);
});
document.querySelector('main').addEventListener('click', event => {
  const isSelecting = !event.target.matches('img') && !getSelection().isCollapsed;
  if (!isSelecting) move(event.clientX < innerWidth / 3 ? -1 : 1);
});
addEventListener('touchstart', ({ touches }) => { touchStart = touches.length === 1 ? touches[0] : null; });
addEventListener('touchend', ({ changedTouches: [end] }) => {
  // After a pinch, a swipe moves the enlarged slide.
  if (!touchStart || visualViewport.scale > 1.01) return;
  const left = touchStart.screenX - end.screenX, up = touchStart.screenY - end.screenY;
  if (Math.abs(left) > Math.max(SWIPE_PIXELS_MIN, 2 * Math.abs(up))) move(Math.sign(left));
});
addEventListener('beforematch', event => {
  show(slides.indexOf(event.target));
  history.replaceState(null, '', `#${event.target.id}`);
});
addEventListener('hashchange', followAddress);

const [previous, next] = document.querySelectorAll('button');
previous.addEventListener('click', () => move(-1));
next.addEventListener('click', () => move(1));
document.querySelector('nav').hidden = false;
followAddress();
