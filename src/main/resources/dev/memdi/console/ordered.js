// Reads and changes lists, sorted sets and streams with Redis commands. The name of an element is its
// index, its member or its ID. Its value is the value, the score, or a text with all fields.

import { Problem, json } from './api.js';
import { base64Of, bytesOf, label, nameOf } from './names.js';
import { counted, time } from './units.js';

export const utf8 = (text) => new TextEncoder().encode(text);
export const bytesIn = (reply) => (typeof reply === 'string' ? utf8(reply) : bytesOf(reply.valueBase64));
const nameIn = (reply) => nameOf({ keyBase64: base64Of(bytesIn(reply)) });
const wordOf = (word) => (word instanceof Uint8Array ? { valueBase64: base64Of(word) } : String(word));

/** The bytes of a percent-encoded key. */
export const keyOf = ({ key }) =>
  Uint8Array.from(key.match(/%[0-9a-f]{2}|[^]/gi) ?? [], (part) =>
    part.length > 1 ? parseInt(part.slice(1), 16) : part.charCodeAt(0));

/** Runs a command on the key; `name` may have a subcommand. `place.headers` may have a condition. */
export async function call(place, name, ...rest) {
  const words = [...name.split(' '), keyOf(place), ...rest].map(wordOf);
  const query = { keyspace: place.keyspace };
  return (await json('command', { method: 'POST', query, headers: place.headers, body: JSON.stringify({ words }) })).reply;
}

/**
 * Each resolves with `{count, elements, next}`, from the end if `place.isReversed`. It learns from the
 * count, or from one more element, if a page follows.
 */
export const READERS = {
  async list(place, rows, skipped = 0) {
    const count = await call(place, 'LLEN');
    const [start, end] = place.isReversed ? [Math.max(0, count - skipped - rows), count - skipped] : [skipped, skipped + rows];
    const values = end > 0 ? await call(place, 'LRANGE', start, end - 1) : [];
    const elements = values.map((each, at) => ({ name: `${start + at}`, value: bytesIn(each) }));
    return { count, elements: place.isReversed ? elements.reverse() : elements, next: count > skipped + rows ? skipped + rows : undefined };
  },

  async zset(place, rows, first = 0) {
    const [count, pairs] = await Promise.all([
      call(place, 'ZCARD'),
      call(place, 'ZRANGE', first, first + rows, ...(place.isReversed ? ['REV'] : []), 'WITHSCORES'),
    ]);
    const elements = pairs
      .slice(0, rows)
      .map(([member, score]) => ({ name: nameIn(member), nameBytes: bytesIn(member), value: utf8(score) }));
    return { count, elements, next: pairs.length > rows ? first + rows : undefined };
  },

  async stream(place, rows, first) {
    const [range, from, to] = place.isReversed ? ['XREVRANGE', '+', '-'] : ['XRANGE', '-', '+'];
    const [count, entries, groups] = await Promise.all([
      call(place, 'XLEN'),
      call(place, range, first ?? from, to, 'COUNT', rows + 1),
      call(place, 'XINFO GROUPS'),
    ]);
    const elements = entries.slice(0, rows).map(([id, fields]) => ({ name: id, value: fieldsOf(fields), note: timeOf(id) }));
    return { count, elements, next: entries[rows]?.[0], groups: groups.map(groupOf) };
  },
};

/** An ID begins with the Unix time in milliseconds, unless a client has chosen it, as in 1-0. */
function timeOf(id) {
  const millis = parseInt(id, 10);
  return millis >= 1e11 && millis < 1e13 ? `${time(millis)}.${String(millis).slice(-3)}` : '';
}

function fieldsOf(halves) {
  const shown = halves.map((half, at) => label(nameIn(half)) + (at % 2 ? '\n' : ': '));
  return utf8(shown.join('').slice(0, -1).replaceAll('\r', '\\x0D'));
}

function groupOf(pairs) {
  const { name, consumers, pending, lag, 'last-delivered-id': last } = Object.fromEntries(pairs);
  const facts = [counted(consumers, 'consumer'), `${pending} pending`, `${lag ?? 'some'} unread`];
  return { name: nameIn(name), facts: [...facts, `last delivered ${last}`].join(' · ') };
}

/** An index may have another element by now, so the node compares it first. */
async function changeAt(place, { name, value }, ...replacement) {
  if (!(await call(place, replacement.length ? 'LCAS' : 'LDELIFEQ', name, value, ...replacement))) {
    throw new Problem(412);
  }
}

/** Each adds an element with this `content`, or changes one that has a `value`. */
export const WRITERS = {
  list: (place, one, content) => (one.value ? changeAt(place, one, content) : call(place, 'RPUSH', content)),
  zset: (place, { nameBytes }, content) => call(place, 'ZADD', new TextDecoder().decode(content).trim(), nameBytes),
  stream: (place, { nameBytes }, content) => call(place, 'XADD', '*', nameBytes, content),
};

export const REMOVERS = {
  list: changeAt,
  zset: (place, { nameBytes }) => call(place, 'ZREM', nameBytes),
  stream: (place, { name }) => call(place, 'XDEL', name),
};
