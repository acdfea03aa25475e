// Reads and writes strings, and what all types share: a key's type and its TTL.

import { Problem, ask } from './api.js';
import { deadlineOf, isTag, writeIfUnchanged } from './conflict.js';
import { say } from './dom.js';
import { hexOf, parseHex } from './hex.js';
import { bytesOf, hasControls } from './names.js';
import { call } from './ordered.js';
import { parseDuration } from './units.js';

const LONGEST = 1 << 20; // a longer value is not put into a text field
const PREVIEW = 300; // characters in a row of a list

export const FORMS = {
  hex: 'This value is not text, so you edit its bytes in hexadecimal.',
  long: 'This value is too long to show here. You can download it.',
};

const path = (name) => `kv/${name}`;

const contextOf = ({ headers }) => headers.get('Memdi-Context') ?? undefined;

/**
 * Resolves with a state and `{ttlMillis, length, text, form}`, without a revision if there is no such
 * key, and with undefined if it still has the revision `known`. A value that is too long has no
 * text. Without leaders, there is a `context` for writes, and there may be several `values`: the
 * last one is the text.
 */
export async function readKey(keyspace, name, known) {
  const headers = known && isTag(known) ? { 'If-None-Match': known } : {};
  let response;
  try {
    response = await ask(path(name), { query: { keyspace }, headers });
  } catch (problem) {
    if (problem.status === 304) {
      return undefined;
    }
    if (problem.status === 404 && problem.fields.type === 'urn:memdi:not-found') {
      return { context: contextOf(problem) };
    }
    if (problem.status === 300) {
      return lastOf(problem.fields);
    }
    throw problem;
  }
  if (response.headers.get('Content-Type') === 'application/json') {
    await response.body.cancel();
    throw new Problem(422, { type: 'urn:memdi:wrong-type', detail: 'this key holds a JSON document' });
  }
  const ttl = response.headers.get('Memdi-Ttl-Millis');
  const length = Number(response.headers.get('Content-Length'));
  const found = {
    ...stateOf('string', response.headers.get('ETag'), ttl === null ? undefined : Number(ttl)),
    length,
    context: contextOf(response),
  };
  if (length > LONGEST) {
    await response.body.cancel();
    return found;
  }
  const { text, form } = textOf(new Uint8Array(await response.arrayBuffer()));
  return { ...found, text, form, content: form + text };
}

const stateOf = (type, revision, ttlMillis) => ({ type, revision, content: revision, ttlMillis, deadline: deadlineOf(ttlMillis) });

/** Resolves with the state of a key of any type, and its `ttlMillis`. */
export async function readType({ keyspace, key }) {
  try {
    const response = await ask(`${path(key)}/type`, { query: { keyspace } });
    const { type, ttlMillis } = await response.json();
    return stateOf(type, `"${response.headers.get('Memdi-Revision')}"`, ttlMillis);
  } catch (problem) {
    if (problem.fields?.type !== 'urn:memdi:not-found') {
      throw problem;
    }
    return {};
  }
}

function lastOf({ versions, context }) {
  const [{ value, valueBase64 }] = versions;
  const bytes = value === undefined ? bytesOf(valueBase64) : new TextEncoder().encode(value);
  const revision = versions.map((version) => version.revisionText ?? version.revision).join(', ');
  return { ...stateOf('string', revision), length: bytes.length, context, values: versions.length, ...textOf(bytes) };
}

/** Runs `write` unless the string has changed since the user has `seen` it. */
function change(place, seen, write, setsTtl) {
  const read = () =>
    readKey(place.keyspace, place.key).catch((problem) =>
      problem.fields?.type === 'urn:memdi:wrong-type' ? readType(place) : Promise.reject(problem));
  const known = !seen.context && (!seen.revision || isTag(seen.revision)) && seen;
  return writeIfUnchanged({ seen, known, read, write, setsTtl, mayGoUnchecked: () => false });
}

/** Resolves with the new revision. Without a `text`, only the TTL changes. */
export async function writeKey(place, seen, { text, form, ttl }) {
  const query = { keyspace: place.keyspace, ttl: encodeURIComponent(ttl) };
  const put = (headers) => ask(path(place.key), { method: 'PUT', query, headers, body: contentOf(text, form) });
  const response = await change(place, seen, text === undefined ? (headers) => expire({ ...place, headers }, ttl) : put, ttl !== 'keep');
  return response?.headers.get('ETag');
}

export const deleteKey = (place, seen) =>
  change(place, seen, (headers) => ask(path(place.key), { method: 'DELETE', query: { keyspace: place.keyspace }, headers }));

/** `ttl` is a duration, `never` or `keep`. */
export async function expire(place, ttl) {
  if (ttl !== 'keep') {
    const millis = ttl !== 'never' && parseDuration(ttl);
    await call(place, ...(!millis ? ['PERSIST'] : millis % 1000 ? ['PEXPIRE', millis] : ['EXPIRE', millis / 1000]));
  }
}

/** Says why a change has failed, and whether it may have been done all the same. */
export function newsOf(problem) {
  const isUnsure = problem.status === 0 || problem.fields?.outcome === 'unknown';
  return isUnsure ? `It may have been done, or not: ${problem.message}` : problem.message;
}

/**
 * A text field turns all line ends into \n. So `form` says what to write: `lines` has \r\n, and
 * what no text field can show is `hex`.
 */
export const textOf = (bytes) => editableText(bytes) ?? { text: hexOf(bytes), form: 'hex' };

function editableText(bytes) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    if (hasControls(text)) {
      return undefined;
    }
    if (!text.includes('\r')) {
      return { text, form: 'text' };
    }
    const unix = text.replaceAll('\r\n', '\n');
    if (unix.replaceAll('\n', '\r\n') === text) {
      return { text: unix, form: 'lines' };
    }
  } catch {
    // not text
  }
  return undefined;
}

/** Shows the start of a value in a cell of a list. */
export function showPreview(cell, bytes) {
  const text = editableText(bytes)?.text;
  say(cell, text?.slice(0, PREVIEW) ?? `hex ${hexOf(bytes.subarray(0, PREVIEW / 3)).replaceAll('\n', ' ')}`);
  cell.classList.toggle('binary', text === undefined);
}

export function contentOf(text, form) {
  if (form === 'hex') {
    return parseHex(text);
  }
  return new TextEncoder().encode(form === 'lines' ? text.replaceAll('\n', '\r\n') : text);
}
