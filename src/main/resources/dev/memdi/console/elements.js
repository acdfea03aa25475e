// Reads and changes the elements of collections: hashes and sets here, the others in their modules.

import { ask, json } from './api.js';
import { BLOOM, addItem, readFilter } from './bloom.js';
import { deadlineOf, writeIfUnchanged } from './conflict.js';
import { DOCUMENT, lookUpValue, readDocument, removeValue, writeValue } from './document.js';
import { base64Of, bytesOf, nameOf } from './names.js';
import * as ordered from './ordered.js';
import { expire, readType } from './store.js';
import { parseDuration, remaining } from './units.js';

const { bytesIn, call, utf8 } = ordered;
const byName = (command) => (place, { nameBytes }) => call(place, command, nameBytes);
const READERS = { ...ordered.READERS, [DOCUMENT]: readDocument, [BLOOM]: readFilter };
const WRITERS = { ...ordered.WRITERS, hash: writeField, set: byName('SADD'), [DOCUMENT]: writeValue, [BLOOM]: addItem };
const REMOVERS = { ...ordered.REMOVERS, hash: byName('HDEL'), set: byName('SREM'), [DOCUMENT]: removeValue };

/** Each resolves with the present value of an element. In the other types, elements never change. */
const LOOKUPS = {
  hash: byName('HGET'),
  zset: byName('ZSCORE'),
  list: async (place, { name, nameBytes }) => (nameBytes ? null : (await call(place, 'LRANGE', name, name))[0]),
  [DOCUMENT]: (place, node) => (node.path ? lookUpValue(place, node) : null),
};

/** The names of the types that Redis has in modules. The page lists the other types itself. */
export const LABELS = { [DOCUMENT]: 'JSON', [BLOOM]: 'Bloom filter' };

export const typeLabel = (type) => LABELS[type] ?? type;

export const isSearchable = (type) => type !== BLOOM;

export const WORDS = { hash: 'field', set: 'member', list: 'element', zset: 'member', stream: 'entry', [DOCUMENT]: 'value', [BLOOM]: 'item' };

/** The two inputs for a new element; a type may lack one. `first` is the name in a new key. */
export const INPUTS = {
  hash: { name: 'Field', value: 'Value' },
  set: { name: 'Member' },
  list: { value: 'Value' },
  zset: { name: 'Member', value: 'Score' },
  stream: { name: 'Field', value: 'Value' },
  [DOCUMENT]: { name: 'Path', value: 'JSON', first: '$', hint: '$.member, or $.array[] to append' },
  [BLOOM]: { name: 'Item' },
};

const ROWS = 50;
const ROUTES = { hash: 'fields', set: 'members' };

const route = ({ key }, type) => `kv/${key}/${ROUTES[type]}`;

/** `name` is percent-encoded, like that of a key. */
const elementOf = (nameBytes, value) => ({ name: nameOf({ keyBase64: base64Of(nameBytes) }), nameBytes, value });

export const namedElement = (text) => elementOf(utf8(text));

/** Resolves with the key's state and `{count, elements, next}`; undefined if it has no elements. */
export async function readElements(place, after, rows = ROWS) {
  const { keyspace } = place;
  const state = await readType(place);
  const { type } = state;
  if (READERS[type]) {
    return { ...state, ...(await READERS[type](place, rows, after)) };
  }
  if (!ROUTES[type]) {
    return undefined;
  }
  const [page, { count }] = await Promise.all([
    json(route(place, type), { query: { keyspace, after, limit: rows } }),
    json(route(place, type), { query: { keyspace, count: true } }),
  ]);
  const fields = (given = {}, read) =>
    Object.entries(given).map(([name, value]) => elementOf(read(name), read(value)));
  const members = (given = [], read) => given.map((name) => elementOf(read(name)));
  const elements = [
    ...fields(page.fields, utf8),
    ...fields(page.fieldsBase64, bytesOf),
    ...members(page.members, utf8),
    ...members(page.membersBase64, bytesOf),
  ].sort((one, other) => compare(one.nameBytes, other.nameBytes));
  return { ...state, count, elements, next: page.next };
}

/**
 * Adds the TTLs to the fields of a hash. Resolves with false if the node refuses the command: the
 * keyspace is leaderless, or the user lacks the permission.
 */
export async function readFieldTtls(place, fields) {
  try {
    const ttls = fields.length ? await call(place, 'HPTTL', 'FIELDS', fields.length, ...fields.map(({ nameBytes }) => nameBytes)) : [];
    ttls.forEach((millis, i) => millis >= 0 && Object.assign(fields[i], { deadline: deadlineOf(millis), note: `expires in ${remaining(millis)}` }));
    return true;
  } catch (problem) {
    if ([400, 403, 409, 422].includes(problem.status)) {
      place.hidesTtls = problem.status === 403;
      return false;
    }
    throw problem;
  }
}

function compare(one, other) {
  const at = one.findIndex((byte, index) => byte !== other[index]);
  return at < 0 ? one.length - other.length : one[at] - (other[at] ?? -1);
}

/** The state of an element as the page has read it; a new one has no value. */
export function stateOf(type, { around, value, deadline }) {
  const compared = LOOKUPS[type] && (around?.value ?? value);
  return { type, content: compared && base64Of(compared), deadline };
}

const unreadable = ({ message }) => Promise.reject(new Error(`Nothing is changed, since the page can't check for a conflict: ${message}`));

/** Resolves with the present state of an element, and the `value` that stands behind it. */
async function lookUp(place, type, one) {
  const key = await readType(place); // first, so that its revision covers the other reads
  const reply = (key.type === type ? await LOOKUPS[type]?.(place, one)?.catch(unreadable) : null) ?? null;
  const now = { nameBytes: one.nameBytes, value: reply === null ? undefined : bytesIn(reply) };
  if (now.value && type === 'hash' && place.hasFieldTtls) {
    await readFieldTtls(place, [now]);
  }
  return { ...stateOf(key.type, now), revision: key.revision, value: now.value };
}

/** A path through an array may lead into another element by then. A list has LCAS, and some types overwrite nothing. */
function change(place, type, one, seen, write, setsTtl) {
  const mayGoUnchecked = one.around || type === 'list' || !LOOKUPS[type] ? () => !one.around : undefined;
  return writeIfUnchanged({ seen, setsTtl, mayGoUnchecked, read: () => lookUp(place, type, one), write: (headers) => write({ ...place, headers }) });
}

/** Adds an element, or changes one that has a `value`. `content` is the new value, `ttl` that of a field. */
export const writeElement = (place, type, one, seen, content, ttl) =>
  change(place, type, one, seen, (checked) => WRITERS[type](checked, one, content, ttl), ttl !== 'keep');

export const removeElement = (place, type, one) =>
  change(place, type, one, stateOf(type, one), (checked) => REMOVERS[type](checked, one));

function writeField(place, { nameBytes }, value, ttl = 'never') {
  if (ttl === 'never') {
    return call(place, 'HSET', nameBytes, value);
  }
  return call(place, 'HSETEX', ...(ttl === 'keep' ? ['KEEPTTL'] : ['PX', parseDuration(ttl)]), 'FIELDS', 1, nameBytes, value);
}

/** Creates a collection with one element. Resolves with a message if it did not get its TTL. */
export async function createCollection(place, type, typed, value, ttl) {
  const name = INPUTS[type].first ?? typed;
  if (!name && INPUTS[type].name) {
    throw new Error(`Type the first ${INPUTS[type].name.toLowerCase()}: a new ${typeLabel(type)} can't be empty.`);
  }
  const expires = ttl !== 'never' && ttl !== 'keep' && parseDuration(ttl);
  await writeElement(place, type, namedElement(name), {}, utf8(value));
  return expires && expireAll(place, { type }, ttl).catch(({ message }) => `The key is created, but its TTL is not set: ${message}`);
}

/** Sets the TTL of the key, unless it has another one than in the state `seen`. */
export function expireAll(place, seen, ttl) {
  const read = async () => ({ ...(await readType(place)), content: seen.content });
  return writeIfUnchanged({ seen, setsTtl: true, read, write: (headers) => expire({ ...place, headers }, ttl) });
}

export const deleteIfUnchanged = (place, seen) =>
  writeIfUnchanged({ seen, read: () => readType(place), write: (headers) => (headers ? call({ ...place, headers }, 'DEL') : deleteAll(place)) });

export async function deleteAll({ keyspace, key }) {
  const remove = (headers) => ask(`kv/${key}`, { method: 'DELETE', query: { keyspace }, headers });
  // a keyspace that needs a context takes a condition in its place
  await remove({}).catch((problem) => (problem.fields.type === 'urn:memdi:context-missing' ? remove({ 'If-Match': '*' }) : Promise.reject(problem)));
}
