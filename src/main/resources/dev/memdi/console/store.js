// Reads and writes single keys. Each write names the revision that it replaces, so that nobody
// overwrites what somebody else has written meanwhile.

import { Problem, ask } from './api.js';
import { say } from './dom.js';
import { hexOf, parseHex } from './hex.js';
import { bytesOf, hasControls } from './names.js';

const LONGEST = 1 << 20; // a longer value is not put into a text field
const PREVIEW = 300; // characters in a row of a list

export const FORMS = {
  hex: 'This value is not text, so you edit its bytes in hexadecimal.',
  long: 'This value is too long to show here. You can download it.',
};

const path = (name) => `kv/${name}`;

const isTag = (revision) => revision.startsWith('"');

const contextOf = ({ headers }) => headers.get('Memdi-Context') ?? undefined;

/**
 * Resolves with `{revision, ttlMillis, length, text, form}`, without a revision if there is no such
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
      const found = lastOf(problem.fields);
      return found.revision === known ? undefined : found;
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
    revision: response.headers.get('ETag'),
    ttlMillis: ttl === null ? undefined : Number(ttl),
    length,
    context: contextOf(response),
  };
  if (length > LONGEST) {
    await response.body.cancel();
    return found;
  }
  return { ...found, ...textOf(new Uint8Array(await response.arrayBuffer())) };
}

function lastOf({ versions, context }) {
  const [{ value, valueBase64 }] = versions;
  const bytes = value === undefined ? bytesOf(valueBase64) : new TextEncoder().encode(value);
  const revision = versions.map((version) => version.revisionText ?? version.revision).join(', ');
  return { revision, length: bytes.length, context, values: versions.length, ...textOf(bytes) };
}

/** Resolves with the new revision. Without a `revision`, the key must not exist. */
export async function writeKey(keyspace, name, { revision, text, form, ttl }) {
  const response = await change(keyspace, name, revision, {
    method: 'PUT',
    query: { keyspace, ttl },
    body: contentOf(text, form),
  });
  return response.headers.get('ETag');
}

export const deleteKey = (keyspace, name, revision) =>
  change(keyspace, name, revision, { method: 'DELETE', query: { keyspace } });

/**
 * Where there are no leaders, nobody checks a revision. So this page looks whether the key has
 * changed, and may miss what happens at the same moment.
 */
async function change(keyspace, name, revision, request) {
  if (!revision || isTag(revision)) {
    const headers = revision ? { 'If-Match': revision } : { 'If-None-Match': '*' };
    try {
      return await ask(path(name), { ...request, headers });
    } catch (problem) {
      if (problem.fields.type !== 'urn:memdi:needs-leader') {
        throw problem;
      }
    }
  }
  const found = await readKey(keyspace, name);
  if (found.revision !== revision) {
    throw new Problem(412, { detail: 'somebody else has changed this key' });
  }
  const headers = found.context ? { 'Memdi-Context': found.context } : {};
  return ask(path(name), { ...request, headers });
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
