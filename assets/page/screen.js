/**
 * The screen of a small terminal. It understands what `src/tui/toolkit/print.rs` writes: where to go on, how to look, and text.
 * The cells are drawn on a canvas. The same cells lie over it as invisible text, to be selected, searched and read aloud.
 */
class Screen {
  /** The height of letters in CSS pixels: as large as 80 columns and the fewest rows allow, within these bounds. */
  static LETTERS = { min: 9.5, max: 15, columns: 80 };
  /** The window needs this many rows, as `SIZE_MIN` says. If they do not fit, the top ones are cut off, and the prompt stays. */
  static ROWS_MIN = 12;
  static FONT = "ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace";
  /** Signs that take two cells. */
  static WIDE = /^[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6]|^\p{Emoji_Presentation}|^\p{Emoji}[\ufe0f\p{Emoji_Modifier}]/u;
  /** A flag, or a character with all that is joined to it. */
  static SIGN = /\p{RI}{2}|(?:\p{Emoji_Modifier_Base}\p{Emoji_Modifier}|\P{M})(?:\u200d\p{Extended_Pictographic}\p{Emoji_Modifier}?|[\p{M}\u200c\u200d\u{e0020}-\u{e007f}])*/gu;
  /** Dots, blocks and lines: pictures, and no text. */
  static PICTURE = /^[\u2500-\u259f\u2800-\u28ff]/;
  /** Which quarters of a cell are filled: 1 and 2 at the top, 4 and 8 below them. */
  static QUARTERS = { '▀': 3, '▄': 12, '▐': 10, '▖': 4, '▗': 8, '▘': 1, '▙': 13, '▚': 9, '▛': 7, '▜': 11, '▝': 2, '▞': 6, '▟': 14 };
  /** The weight of a line's arms, from the middle of its cell: left, right, up and down. */
  static ARMS = {
    '─': '1100', '━': '2200', '│': '0011', '┃': '0022', '┌': '0101', '┏': '0202', '┐': '1001', '┓': '2002',
    '└': '0110', '┗': '0220', '┘': '1010', '┛': '2020', '╸': '2000',
    '╰': '0110', '╯': '1010', '╌': '1000', '┆': '0010',
    '┬': '1101', '├': '0111', '┤': '1011', '┼': '1111',
  };
  /** Where the eight dots of a sign are, in the order of their bits. */
  static DOTS = [[0, 0], [0, 1], [0, 2], [1, 0], [1, 1], [1, 2], [0, 3], [1, 3]];

  constructor(canvas, text) {
    Object.assign(this, { canvas, text, colors: [], ground: '#121216', ink: '#d6d6d6', row: 0, column: 0 });
    this.pen = canvas.getContext('2d', { alpha: false });
  }

  /** Takes as many cells as there is room for. Tells whether anything has changed. */
  fit() {
    const { clientWidth, clientHeight } = this.canvas.parentElement, scale = devicePixelRatio;
    const size = [clientWidth, clientHeight, scale].join();
    if (size === this.size) return false;
    Object.assign(this, { size, scale });
    const { min, max, columns } = Screen.LETTERS, { pen, canvas, text } = this;
    const letters = Math.max(min, Math.min(max, clientWidth / columns / 0.6, (clientHeight / Screen.ROWS_MIN - 0.5) / 1.2));
    this.font = `${letters * scale}px ${Screen.FONT}`;
    pen.font = this.font;
    const advance = pen.measureText('M').width;
    // Whole pixels, so that there are no seams between cells.
    this.wide = Math.max(1, Math.round(advance));
    this.high = Math.round(letters * scale * 1.2);
    // A frame that is folded away has no height, but the window needs a cell to draw in.
    const count = (pixels, cell, most) => Math.max(1, Math.min(most, Math.floor(pixels * scale / cell)));
    this.columns = count(clientWidth, this.wide, 500);
    this.rows = count(clientHeight, this.high, 200);
    if (this.rows > 1) this.rows = Math.max(this.rows, Screen.ROWS_MIN);
    const height = Math.max(clientHeight, this.rows * this.high / scale);
    this.top = clientHeight - height;
    [canvas.width, canvas.height] = [clientWidth * scale, height * scale];
    Object.assign(canvas.style, { top: `${this.top}px`, width: `${clientWidth}px`, height: `${height}px` });
    Object.assign(text.style, {
      top: `${this.top}px`,
      font: `${letters}px/${this.high / scale}px ${Screen.FONT}`,
      letterSpacing: `${(this.wide - advance) / scale}px`,
    });
    this.clear();
    return true;
  }

  clear() {
    this.cells = Array.from({ length: this.rows }, () => Array(this.columns).fill(' '));
    this.pen.fillStyle = this.ground;
    this.pen.fillRect(0, 0, this.canvas.width, this.canvas.height);
  }

  /** Whether a place of the window is on a cell, and not in the blank space below or beside them. */
  contains({ clientX, clientY }) {
    const { left, top } = this.canvas.getBoundingClientRect();
    return (clientX - left) * this.scale < this.columns * this.wide && (clientY - top) * this.scale < this.rows * this.high;
  }

  /** The cell that is nearest to a place of the window, counted from 1. */
  cellAt({ clientX, clientY }) {
    const { left, top } = this.canvas.getBoundingClientRect();
    const cell = (at, size, count) => Math.max(1, Math.min(count, 1 + Math.floor(at * this.scale / size)));
    return [cell(clientX - left, this.wide, this.columns), cell(clientY - top, this.high, this.rows)];
  }

  /** Draws what has changed. Cells without a colour of their own are drawn in `ink` on `ground`. */
  draw(ground, ink, changes) {
    Object.assign(this, { ground, ink });
    for (const [text, numbers, last] of changes.matchAll(/\x1b\[([\d;]*)([HJm])|[^\x1b]+/g)) {
      if (last === 'H') [this.row, this.column] = numbers.split(';').map(number => number - 1);
      else if (last === 'm') this.look(numbers.split(';').map(Number));
      else if (last === 'J') this.clear();
      else this.put(text);
    }
  }

  /** Where the output has ended, in CSS pixels. A frame with a text field ends at its caret. */
  get cursor() {
    return { left: `${this.column * this.wide / this.scale}px`, top: `${this.top + this.row * this.high / this.scale}px` };
  }

  look(numbers) {
    for (let at = 0; at < numbers.length; at++) {
      const number = numbers[at], plain = number % 10 + (number >= 90 ? 8 : 0), { style } = this;
      if (number === 0) this.style = { front: this.ink, back: this.ground, weight: '' };
      else if (number === 1) style.weight = 'bold ';
      else if (number === 2) style.isDim = true;
      else if (number === 4) style.isUnderlined = true;
      else if (number === 7) style.isReversed = true;
      else if (number === 9) style.isCrossedOut = true;
      // `38;5;N`: one of the 256 colours.
      else if (number === 38) style.front = this.colors[numbers[at += 2]];
      else if (number === 48) style.back = this.colors[numbers[at += 2]];
      else if (number === 39) style.front = this.ink;
      else if (number >= 30 && number < 38 || number >= 90 && number < 98) style.front = this.colors[plain];
      else if (number >= 40 && number < 48 || number >= 100) style.back = this.colors[plain];
    }
    const { front, back, weight, isReversed } = this.style;
    [this.front, this.back] = isReversed ? [back, front] : [front, back];
    this.pen.font = weight + this.font;
  }

  put(text) {
    const { pen, wide, high, row, column: first } = this;
    const signs = /^[ -~]*$/.test(text) ? text : text.match(Screen.SIGN) ?? [];
    const placed = [];
    for (const sign of signs) {
      placed.push([sign, this.column * wide]);
      this.cells[row][this.column++] = Screen.PICTURE.test(sign) ? ' ' : sign;
      if (Screen.WIDE.test(sign)) this.cells[row][this.column++] = '';
    }
    const [x, y, width] = [first * wide, row * high, (this.column - first) * wide];
    pen.fillStyle = this.back;
    pen.fillRect(x, y, width, high);
    if (!text.trim()) return;
    pen.save();
    // What hangs over its cell would stay there when the cell is drawn again.
    pen.beginPath();
    pen.rect(x, y, width, high);
    pen.clip();
    pen.fillStyle = this.front;
    pen.globalAlpha = this.style.isDim ? 0.6 : 1;
    pen.textBaseline = 'middle';
    for (const [sign, x] of placed) if (sign !== ' ') this.sign(sign, x, y);
    if (this.style.isUnderlined) pen.fillRect(x, y + high - 2, width, 1);
    if (this.style.isCrossedOut) pen.fillRect(x, y + (high >> 1), width, 1);
    pen.restore();
  }

  /** Pictures are drawn, because fonts disagree about them. Every other sign is a letter in the middle of its cells. */
  sign(sign, x, y) {
    const { pen, wide, high } = this, code = sign.codePointAt();
    const line = Math.max(1, Math.round(wide / 8)), middle = [x + (wide >> 1), y + (high >> 1)];
    if (code < 0x7f) {
      pen.fillText(sign, x, y + high / 2);
    } else if (code >= 0x2800 && code < 0x2900) {
      const size = Math.max(1, Math.round(wide / 4));
      for (const [bit, [right, down]] of Screen.DOTS.entries()) {
        if (code >> bit & 1) pen.fillRect(x + Math.round((right + 0.25) * wide / 2), y + Math.round((down + 0.25) * high / 4), size, size);
      }
    } else if (sign in Screen.QUARTERS) {
      const quarters = Screen.QUARTERS[sign], [right, down] = middle;
      if (quarters & 1) pen.fillRect(x, y, right - x, down - y);
      if (quarters & 2) pen.fillRect(right, y, x + wide - right, down - y);
      if (quarters & 4) pen.fillRect(x, down, right - x, y + high - down);
      if (quarters & 8) pen.fillRect(right, down, x + wide - right, y + high - down);
    } else if (code >= 0x2588 && code <= 0x258f) {
      // From a whole cell to an eighth of it.
      pen.fillRect(x, y, Math.round((0x2590 - code) * wide / 8), high);
    } else if (sign in Screen.ARMS) {
      const [left, right, up, down] = [...Screen.ARMS[sign]].map(weight => weight * line), [across, along] = middle;
      // Arms overlap in the middle, so that a corner has no notch.
      pen.fillRect(x, along, across - x + left, left);
      pen.fillRect(across, along, x + wide - across, right);
      pen.fillRect(across, y, up, along - y + up);
      pen.fillRect(across, along, down, y + high - along);
    } else {
      const room = Screen.WIDE.test(sign) ? 2 * wide : wide;
      pen.fillText(sign, x + Math.max(0, (room - pen.measureText(sign).width) / 2), y + high / 2, room);
    }
  }

  /** Writes the cells as text, unless somebody is selecting some of it. */
  write() {
    if (!getSelection().isCollapsed) return;
    const text = this.cells.map(row => row.join('').trimEnd()).join('\n');
    // Firefox drops a tap if the node under the finger is replaced.
    const node = this.text.firstChild ?? this.text.appendChild(new Text());
    if (text !== node.data) node.data = text;
  }
}
