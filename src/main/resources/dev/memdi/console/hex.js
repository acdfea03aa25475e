// Shows bytes in hexadecimal: for editing, as a dump with offsets, and as the bits of a bitmap.

import { say } from './dom.js';
import { bytes as size, whole } from './units.js';

const MAX_DUMP_BYTES = 1 << 16;
const MAX_BITS = 100; // offsets that are listed
const WIDE = 530; // pixels for a line of 16 bytes

const DIGITS = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));
const digitsOf = (bytes) => Array.from(bytes, (byte) => DIGITS[byte]).join(' ');
const linesOf = (bytes, width) =>
  Array.from({ length: Math.ceil(bytes.length / width) }, (_, i) => bytes.subarray(i * width, (i + 1) * width));

export const hexOf = (bytes) => linesOf(bytes, 16).map(digitsOf).join('\n');

export function parseHex(text) {
  const digits = text.replace(/\s/g, '');
  if (digits.length % 2 || /[^0-9a-f]/i.test(digits)) {
    throw new Error('This is not hexadecimal. Type two digits for each byte, as in 00 ff.');
  }
  return new Uint8Array(digits.length / 2).map((_, i) => parseInt(digits.slice(2 * i, 2 * i + 2), 16));
}

function dumpOf(bytes, width) {
  const letter = (byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.');
  const lines = linesOf(bytes.subarray(0, MAX_DUMP_BYTES), width).map((line, i) =>
    [(i * width).toString(16).padStart(4, '0'), digitsOf(line).padEnd(3 * width - 1), Array.from(line, letter).join('')].join('  '));
  return [...lines, ...(bytes.length > MAX_DUMP_BYTES ? [`… These are the first ${size(MAX_DUMP_BYTES)}.`] : [])].join('\n');
}

/** The offsets are those of SETBIT: 0 is the highest bit of the first byte. */
function bitsOf(bytes) {
  const offsets = [];
  let count = 0;
  for (let offset = 0; offset < 8 * bytes.length; offset++) {
    if (bytes[offset >> 3] & (128 >> (offset & 7)) && count++ < MAX_BITS) {
      offsets.push(offset);
    }
  }
  const listed = `, at ${offsets.join(', ')}${count > MAX_BITS ? ', …' : ''}`;
  return `As a bitmap: ${whole(count)} of ${whole(8 * bytes.length)} bits set${count ? listed : ''}`;
}

/**
 * Fills a `details` element with the dump of a text field. It opens by itself for binary values.
 * With the attribute `data-bitmap`, it lists the bits too.
 *
 * @param read returns the bytes of the text, or throws an error for the user
 */
export function showHex(details, text, isBinary, read) {
  if (details.source === text && details.isBinary === isBinary) {
    return;
  }
  if (details.isBinary !== isBinary) {
    details.open = isBinary;
  }
  Object.assign(details, { source: text, isBinary, hidden: !text });
  details.ontoggle = () => {
    const [, dump, note] = details.children;
    try {
      const bytes = details.open ? read() : new Uint8Array();
      say(dump, dumpOf(bytes, details.clientWidth < WIDE ? 8 : 16));
      say(note, 'bitmap' in details.dataset ? bitsOf(bytes) : '');
    } catch ({ message }) {
      say(dump, '');
      say(note, message);
    }
  };
  details.ontoggle();
}
