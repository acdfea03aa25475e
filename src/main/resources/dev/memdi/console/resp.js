// The Redis protocol, with the quoting and the output of redis-cli. Its strings have one character
// for each byte.

import { Problem, ask } from './api.js';

export const lettersOf = (bytes) => Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
export const octetsOf = (letters) => Uint8Array.from(letters, (letter) => letter.charCodeAt(0));
export const readable = (letters) => new TextDecoder().decode(octetsOf(letters));

const ESCAPES = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };
const WORD = /([^ \t\r\n"']*)(?:"((?:[^"\\]|\\.)*)"|'((?:\\'|\\(?!')|[^'\\])*)')?(?=[ \t\r\n]|$)/sy;

/** Returns the arguments of each line. An argument in quotes may have several lines. */
export function split(text) {
  const letters = lettersOf(new TextEncoder().encode(text));
  const lines = [[]];
  for (let at = 0; at < letters.length; ) {
    if (' \t\r\n'.includes(letters[at])) {
      lines.push(...(letters[at++] === '\n' ? [[]] : []));
      continue;
    }
    WORD.lastIndex = at;
    const [all, bare, double = '', single = ''] = WORD.exec(letters) ?? [];
    if (!all) {
      throw new Error('Invalid argument(s): close each quote, and put a space after it.');
    }
    const unescaped = double.replace(/\\(?:x([0-9a-fA-F]{2})|(.))/gs, (_, hex, letter) =>
      hex ? String.fromCharCode(parseInt(hex, 16)) : (ESCAPES[letter] ?? letter),
    );
    lines.at(-1).push(bare + unescaped + single.replaceAll("\\'", "'"));
    at += all.length;
  }
  return lines.filter((words) => words.length);
}

export const request = (words) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

/** Returns `{kind, text, items, end}` for the reply at `at`; undefined if a part is missing. */
export function parse(letters, at = 0) {
  const lineEnd = letters.indexOf('\r\n', at);
  if (lineEnd < 0) {
    return undefined;
  }
  const [kind, text] = [letters[at], letters.slice(at + 1, lineEnd)];
  let end = lineEnd + 2;
  if (!'$=*~>%'.includes(kind) || text === '-1') {
    return { kind: '$*'.includes(kind) ? '_' : kind, text, end };
  }
  if ('$='.includes(kind)) {
    const last = end + Number(text);
    return last + 2 > letters.length ? undefined : { kind, text: letters.slice(end, last), end: last + 2 };
  }
  const items = [];
  while (items.length < text * (kind === '%' ? 2 : 1)) {
    const item = parse(letters, end);
    if (!item) {
      return undefined;
    }
    items.push(item);
    end = item.end;
  }
  return { kind, items, end };
}

/** Resolves with the reply to the last command: a string, or lists of strings. Fails at an error. */
export async function replyTo(keyspace, ...commands) {
  const body = octetsOf([...commands, ['QUIT']].map(request).join(''));
  const response = await ask('resp', { method: 'POST', query: { keyspace }, body });
  const letters = lettersOf(new Uint8Array(await response.arrayBuffer()));
  let reply;
  for (const _ of commands) {
    reply = parse(letters, reply?.end);
    if (!reply || reply.kind === '-') {
      throw new Problem(reply ? response.status : 0, { detail: readable(reply?.text ?? 'the reply was cut short') });
    }
  }
  const plain = ({ text, items }) => items?.map(plain) ?? text;
  return plain(reply);
}

const SHORT = { '\n': 'n', '\r': 'r', '\t': 't', '\b': 'b', '\x07': 'a', '"': '"', '\\': '\\' };
const escaped = (byte) => `\\${SHORT[byte] ?? `x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`}`;
const LABELS = { '-': '(error) ', ':': '(integer) ', ',': '(double) ', '(': '(big number) ' };
const EMPTY = { '*': 'array', '~': 'set', '%': 'hash', '>': 'push' };

/** @param isRaw whether a string is a report for people, as that of INFO */
export function format({ kind, text, items }, isRaw = false, indent = '') {
  if (kind === '=' || (kind === '$' && isRaw)) {
    return readable(text.slice(kind === '=' ? 4 : 0)).replaceAll('\r\n', '\n').trimEnd();
  }
  if (kind === '$') {
    return `"${text.replace(/[^ -~]|["\\]/g, escaped)}"`;
  }
  if (!items) {
    return { _: '(nil)', '#': `(${text === 't'})` }[kind] ?? (LABELS[kind] ?? '') + readable(text);
  }
  const step = kind === '%' ? 2 : 1;
  const width = String(items.length / step).length;
  const inner = (item) => format(item, false, indent + ' '.repeat(width + 2));
  const lines = Array.from({ length: items.length / step }, (_, i) => {
    const mark = String(i + 1).padStart(width) + ({ '~': '~', '%': '#' }[kind] ?? ')');
    return `${mark} ${items.slice(i * step, (i + 1) * step).map(inner).join(' => ')}`;
  });
  return lines.join(`\n${indent}`) || `(empty ${EMPTY[kind]})`;
}
