// Reads the keys below a folder, a page at a time. Folders are what keys have in common up to a
// colon.

import { json } from './api.js';
import { DOCUMENT } from './document.js';
import { SEPARATOR, nameOf } from './names.js';

const ROWS = 50;
const REQUESTS = 25; // for one page, however many keys the folders have

/** Sorts after all keys that a folder is likely to have. */
const AFTER_FOLDER = '%FF'.repeat(8);

/**
 * Resolves with `{rows, next}`. A row is a folder `{name, folder: true}`, or a key `{name, entry}`.
 * `next` is where the next page begins; undefined if there is none.
 */
export async function readPage(keyspace, folder, after) {
  const rows = new Map();
  let next = after;
  let limit = ROWS;
  for (let i = 0; i < REQUESTS && rows.size < ROWS; i++) {
    const query = { keyspace, prefix: folder, after: next, limit, show: 'all' };
    const page = await withSizes(query);
    const before = rows.size;
    let last;
    for (const entry of page.entries) {
      const name = nameOf(entry);
      last = folderOf(name, folder);
      if (!rows.has(last ?? name)) {
        if (rows.size === ROWS) {
          return { rows: [...rows.values()], next };
        }
        rows.set(last ?? name, last ? { name: last, folder: true } : { name, entry });
      }
      next = last ? last + AFTER_FOLDER : name;
    }
    if (page.next === undefined) {
      return { rows: [...rows.values()] };
    }
    // where each key is in a folder of its own, many keys would be read for few rows
    limit = Math.min(ROWS, Math.max(2, 2 * (rows.size - before)));
  }
  return { rows: [...rows.values()], next };
}

const withoutSizes = new Set(); // keyspaces in which the user may not count elements
const withoutMemory = new Set(); // and those in which the user may not measure memory

/** Lists keys, with the elements of collections and the memory of documents if the user may know them. */
export async function withSizes(query) {
  const page = await withElements(query);
  const documents = page.entries.filter(({ type }) => type === DOCUMENT);
  if (documents.length && !withoutMemory.has(query.keyspace)) {
    const { entries } = await json('kv', { query: { ...query, show: 'names', type: DOCUMENT, largest: documents.length } }).catch(({ status }) => {
      if (status === 403) { // a denial is audited, so ask once
        withoutMemory.add(query.keyspace);
      }
      return { entries: [] };
    });
    const memory = new Map(entries.map((entry) => [nameOf(entry), entry.memoryBytes]));
    documents.forEach((entry) => (entry.memoryBytes = memory.get(nameOf(entry))));
  }
  return page;
}

async function withElements(query) {
  const sizes = !withoutSizes.has(query.keyspace);
  try {
    return await json('kv', { query: { ...query, sizes } });
  } catch (problem) {
    if (problem.status !== 403 || !sizes) {
      throw problem;
    }
    withoutSizes.add(query.keyspace);
    return json('kv', { query });
  }
}

/** The folder below `folder` that the key is in; undefined if it is in `folder` itself. */
function folderOf(name, folder) {
  const end = name.indexOf(SEPARATOR, folder.length);
  return end < 0 ? undefined : name.slice(0, end + SEPARATOR.length);
}
