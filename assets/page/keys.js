/** What a terminal sends for keys that are no characters, by their last letter, by their number, and by their code. */
const LETTERS = { ArrowUp: 'A', ArrowDown: 'B', ArrowRight: 'C', ArrowLeft: 'D', End: 'F', Home: 'H', F1: 'P' };
const NUMBERS = { Insert: 2, Delete: 3, PageUp: 5, PageDown: 6 };
const CODES = { Enter: 13, Tab: 9, Escape: 27, Backspace: 127 };
/** On these machines Alt writes signs such as `|`. */
const ALT_WRITES = /Mac|iP/.test(navigator.platform);

/**
 * What a terminal would send for a key; nothing if the key is the browser's. Of the keys with Ctrl or Alt only those are
 * the window's that it needs at the moment, by their names: `Ctrl-U`.
 */
function bytesOf(event, needed) {
  const { key, code, shiftKey, altKey, ctrlKey, metaKey } = event;
  const writes = event.getModifierState('AltGraph') || altKey && !ctrlKey && ALT_WRITES;
  if (metaKey) return '';
  if (altKey || ctrlKey) {
    const held = (ctrlKey ? 'Ctrl-' : '') + (altKey ? 'Alt-' : '');
    // With Alt, or with a layout that is not Latin, `key` is another letter.
    const name = code.startsWith('Key') && (altKey || key > '\x7f') ? code.slice(3).toLowerCase() : key.replace('Arrow', '');
    const isNeeded = needed.includes(held + (ctrlKey && name.length === 1 ? name.toUpperCase() : name));
    if (!isNeeded && !writes) return '';
    if (isNeeded && name.length === 1) return ctrlKey ? `\x1b[${name.codePointAt()};5u` : `\x1b${name}`;
  }
  const held = 1 + shiftKey + 2 * altKey + 4 * ctrlKey;
  if (key in LETTERS) return `\x1b[1;${held}${LETTERS[key]}`;
  if (key in NUMBERS) return `\x1b[${NUMBERS[key]};${held}~`;
  if (key in CODES) return `\x1b[${CODES[key]};${held}u`;
  return [...key].length === 1 ? key : '';
}

const CTRL_O = '\x1b[111;5u';

/** The same for a paste. An escape character in it could end it early. */
const bytesOfPaste = text => `\x1b[200~${text.replaceAll('\x1b', '')}\x1b[201~`;

/** The same for a click, or for the wheel, on a cell. */
const CLICK = 0, WHEEL_UP = 64, WHEEL_DOWN = 65;
const bytesOfMouse = (button, [column, row]) => `\x1b[<${button};${column};${row}M`;
