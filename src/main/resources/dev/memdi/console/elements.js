// Reads and changes the elements of collections: hashes and sets here, the others in their modules.

import { Problem, ask, json } from './api.js';
import { BLOOM, addItem, readFilter } from './bloom.js';
import { DOCUMENT, readDocument, removeValue, writeValue } from './document.js';
import { base64Of, bytesOf, nameOf } from './names.js';
import * as ordered from './ordered.js';
import { parseDuration, remaining } from './units.js';

const { call } = ordered;
const READERS = { ...ordered.READERS, [DOCUMENT]: readDocument, [BLOOM]: readFilter };
const WRITERS = { ...ordered.WRITERS, [DOCUMENT]: writeValue, [BLOOM]: addItem };
const REMOVERS = { ...ordered.REMOVERS, [DOCUMENT]: removeValue };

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

const utf8 = (text) => new TextEncoder().encode(text);
const route = ({ key }, type) => `kv/${key}/${ROUTES[type]}`;

/** `name` is percent-encoded, like that of a key. */
const elementOf = (nameBytes, value) => ({
  name: nameOf({ keyBase64: base64Of(nameBytes) }),
  nameBytes,
  value,
});

export const namedElement = (text) => elementOf(utf8(text));

/** Resolves with `{type, ttlMillis}`, without a type if there is no such key. */
const readType = ({ keyspace, key }) =>
  json(`kv/${key}/type`, { query: { keyspace } }).catch((problem) => {
    if (problem.fields.type !== 'urn:memdi:not-found') {
      throw problem;
    }
    return {};
  });

/** Resolves with `{type, ttlMillis, count, elements, next}`; undefined if the key has no elements. */
export async function readElements(place, after, rows = ROWS) {
  const { keyspace } = place;
  const { type, ttlMillis } = await readType(place);
  if (READERS[type]) {
    return { type, ttlMillis, ...(await READERS[type](place, rows, after)) };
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
  return { type, ttlMillis, count, elements, next: page.next };
}

/**
 * Adds the TTLs to the fields of a hash. Resolves with false if the node refuses the command: the
 * keyspace is leaderless, or the user lacks the permission.
 */
export async function readFieldTtls(place, fields) {
  try {
    const ttls = fields.length ? await call(place, 'HPTTL', 'FIELDS', fields.length, ...fields.map(({ nameBytes }) => nameBytes)) : [];
    ttls.forEach((millis, i) => millis >= 0 && Object.assign(fields[i], { expires: true, note: `expires in ${remaining(millis)}` }));
    return true;
  } catch (problem) {
    if ([400, 403, 409, 422].includes(problem.status)) {
      return false;
    }
    throw problem;
  }
}

function compare(one, other) {
  const at = one.findIndex((byte, index) => byte !== other[index]);
  return at < 0 ? one.length - other.length : one[at] - (other[at] ?? -1);
}

const change = (place, type, body) =>
  ask(route(place, type), {
    method: 'POST',
    query: { keyspace: place.keyspace },
    body: JSON.stringify(body),
  });

/** Adds an element, or changes one that has a `value`. `content` is the new value, `ttl` that of a field. */
export function writeElement(place, type, one, content, ttl = 'never') {
  if (type === 'set') {
    return change(place, type, { addBase64: [base64Of(one.nameBytes)] });
  }
  return (WRITERS[type] ?? writeField)(place, one, content, ttl);
}

export const removeElement = (place, type, one) =>
  REMOVERS[type]?.(place, one) ?? change(place, type, { removeBase64: [base64Of(one.nameBytes)] });

/**
 * Fails with 412 unless the field still has `field.value`, which is undefined for a new one. Fields
 * have no revisions, so this may miss a change at the same moment.
 */
async function writeField(place, field, value, ttl) {
  if (!/^\.{0,2}$/.test(field.name)) { // these names fit into no address
    const now = await readField(place, field.name);
    if (now && field.value ? compare(now, field.value) !== 0 : now !== field.value) {
      throw new Problem(412, { now });
    }
  }
  if (ttl === 'never') { // as HSET does, this removes the field's TTL
    await change(place, 'hash', { setBase64: { [base64Of(field.nameBytes)]: base64Of(value) } });
  } else {
    const expiry = ttl === 'keep' ? ['KEEPTTL'] : ['PX', parseDuration(ttl)];
    await call(place, 'HSETEX', ...expiry, 'FIELDS', 1, field.nameBytes, value);
  }
}

async function readField(place, name) {
  try {
    const query = { keyspace: place.keyspace };
    const response = await ask(`${route(place, 'hash')}/${name}`, { query });
    return new Uint8Array(await response.arrayBuffer());
  } catch (problem) {
    if (problem.fields?.type === 'urn:memdi:not-found') {
      return undefined;
    }
    throw problem;
  }
}

/** Creates a collection with one element. Fails with 412 if it finds a key of this name. */
export async function createCollection(place, type, typed, value) {
  const name = INPUTS[type].first ?? typed;
  if (!name && INPUTS[type].name) {
    throw new Error(`Type the first ${INPUTS[type].name.toLowerCase()}: a new ${typeLabel(type)} can't be empty.`);
  }
  if ((await readType(place)).type) {
    throw new Problem(412, {});
  }
  await writeElement(place, type, namedElement(name), utf8(value));
}

export const expire = ({ keyspace, key }, ttl) =>
  ask(`kv/${key}/expire`, { method: 'POST', query: { keyspace, ttl } });

export async function deleteAll({ keyspace, key }) {
  const remove = (headers) => ask(`kv/${key}`, { method: 'DELETE', query: { keyspace }, headers });
  try {
    await remove({});
  } catch (problem) {
    if (problem.fields.type !== 'urn:memdi:context-missing') {
      throw problem;
    }
    await remove({ 'If-Match': '*' }); // such a keyspace takes a condition in place of a context
  }
}
