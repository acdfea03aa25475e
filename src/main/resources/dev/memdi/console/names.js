// Keys are bytes. The console names each by its percent-encoded form, which stands for exactly one
// key and fits into a path or a query as it is.

export const SEPARATOR = '%3A'; // a colon

export const encode = encodeURIComponent;

export function bytesOf(base64) {
  return Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
}

export function base64Of(bytes) {
  let letters = '';
  for (const byte of bytes) {
    letters += String.fromCharCode(byte);
  }
  return btoa(letters);
}

/** The name of a key in an answer of the node: `key` if it is text, or else `keyBase64`. */
export const nameOf = ({ key, keyBase64 }) => (key === undefined ? nameOfBytes(bytesOf(keyBase64)) : encode(key));

export function nameOfBytes(bytes) {
  const letter = (byte) =>
    byte < 128 ? encode(String.fromCharCode(byte)) : `%${byte.toString(16).toUpperCase()}`;
  return Array.from(bytes, letter).join('');
}

/** The innermost folder that has the key; empty if it is in none. */
export const folderAround = (name) => (name.includes(SEPARATOR) ? name.slice(0, name.lastIndexOf(SEPARATOR) + SEPARATOR.length) : '');

/** Browsers show control characters as empty boxes, or not at all. Tabs and line ends are text. */
export const hasControls = (text) => /[^\P{Cc}\t\n\r]/u.test(text);

export function isText(name) {
  try {
    return !hasControls(decodeURIComponent(name));
  } catch {
    return false;
  }
}

/** For people: bytes that are not text are written as \xFF. */
export function label(name) {
  const escaped = (bytes) => bytes.replace(/%(..)/g, (byte, digits) => (isText(byte) ? decodeURIComponent(byte) : `\\x${digits}`));
  return isText(name)
    ? decodeURIComponent(name)
    : name.replace(/(?:%[0-9A-F]{2})+/g, (bytes) => (isText(bytes) ? decodeURIComponent(bytes) : escaped(bytes)));
}
