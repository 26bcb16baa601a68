// Shows one slide at a time. Without this script, they stand one below the other.
const slides = [...document.images];
const MOVES = {
  ArrowRight: 1, ArrowDown: 1, PageDown: 1, ' ': 1, n: 1, End: Infinity,
  ArrowLeft: -1, ArrowUp: -1, PageUp: -1, N: -1, Home: -Infinity,
};
let current;

function show(number) {
  current = Math.max(1, Math.min(number, slides.length));
  slides.forEach((slide, index) => { slide.hidden = index + 1 !== current; });
}
function move(count) {
  show(current + count);
  location.replace(`#${current}`);
}
const followAddress = () => show(parseInt(location.hash.slice(1), 10) || 1);

addEventListener('keydown', event => {
  const count = event.key === ' ' && event.shiftKey ? -1 : MOVES[event.key];
  if (!count || event.altKey || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  move(count);
});
document.querySelector('main').addEventListener('click', event => move(event.clientX < innerWidth / 3 ? -1 : 1));
addEventListener('hashchange', followAddress);
followAddress();
