// Finds keys by a glob pattern and a type, or the largest of them.
// The node examines one page of keys for each request.

import { json, scopeOf } from './api.js';
import { byId, say } from './dom.js';
import { withSizes } from './folders.js';
import { encode, nameOf } from './names.js';
import { readablePrefixes } from './rights.js';
import { whole } from './units.js';

const MATCHES = 100; // a search pauses after this many more matches,
const KEYS = 200_000; // or after this many more keys

const LARGEST = 50;
const IDLE = 20; // the rest before a refresh is this much longer than the search

let current; // {filter, show, isOpen, rows, parts, after, examined, total, run, refresh, restsUntil}

/** The percent-encoded prefixes below which the user may read matches of the pattern. */
export function prefixesOf(keyspace, pattern) {
  const fixed = pattern.match(/^[^*?[\\]*/)[0];
  return readablePrefixes(keyspace)
    .filter((own) => own.startsWith(fixed) || fixed.startsWith(own))
    .map((own) => encode(own.length > fixed.length ? own : fixed));
}

/** The largest keys are those of all databases. */
async function partsOf({ keyspace, pattern, largest }) {
  const [name] = keyspace.split('@');
  const { keys } = largest ? await json('databases', { query: { keyspace: name } }).catch(() => ({})) : {};
  const scopes = keys?.flatMap((count, database) => (count ? scopeOf(name, database) : [])) ?? [keyspace];
  return scopes.flatMap((scope) => prefixesOf(name, pattern).map((prefix) => ({ keyspace: scope, prefix })));
}

/**
 * @param filter `{keyspace, pattern, type, largest}`
 * @param show gets all rows that were found so far
 * @param isOpen whether a row is in the chosen database
 */
export function search(filter, show, isOpen) {
  resume((current = { filter, show, isOpen, rows: [], examined: 0 }));
}

/** Searches again behind the shown rows, and as far. Returns how long it still rests instead. */
export function refreshSearch() {
  const old = current;
  const rest = old.run || old.refresh ? 1 : old.restsUntil - Date.now();
  if (!(rest > 0)) {
    const own = (old.refresh = { ...old, rows: [], examined: 0, parts: undefined, after: undefined });
    const goesOn = () => (isDone(old) ? own.filter.largest || own.rows.length < old.rows.length + MATCHES : own.examined < old.examined);
    const isWanted = () => old === current && old.refresh === own;
    read(own, goesOn, isWanted).then(() => isWanted() && report((current = own)), () => {}).finally(() => (old.refresh = undefined));
  }
  return rest;
}

export function endSearch() {
  current = undefined;
  byId('search').hidden = true;
}

/** A search for the largest keys would continue behind another page. */
export function pauseSearch() {
  if (current?.run || current?.refresh) {
    current.run = current.refresh = undefined;
    report(current);
  }
}

export function forget(name) {
  current?.show((current.rows = current.rows.filter((row) => row.name !== name || !current.isOpen(row))));
}

/** A long search is seldom refreshed, so the open key reports its TTL. */
export function updateTtl(name, ttlMillis) {
  current?.rows.forEach((row) => row.name === name && current.isOpen(row) && (row.entry.ttlMillis = ttlMillis));
  current?.show(current.rows);
}

const isDone = ({ parts }) => parts?.length === 0;

async function resume(own) {
  const [lastRow, lastKey] = [own.rows.length + MATCHES, own.examined + KEYS];
  const { run } = Object.assign(own, { run: {}, refresh: undefined });
  const isWanted = () => own === current && own.run === run;
  report(own);
  const goesOn = () => {
    report(own);
    return own.filter.largest || (own.rows.length < lastRow && own.examined < lastKey);
  };
  const trouble = await read(own, goesOn, isWanted).catch(({ message }) => `The search can't continue: ${message}.`);
  if (isWanted()) {
    own.run = undefined;
    report(own, trouble);
  }
}

async function read(own, goesOn, isWanted) {
  const { pattern, type, largest } = own.filter;
  const start = Date.now();
  const parts = (own.parts ??= await partsOf(own.filter));
  own.counted ??= Promise.all(parts.map((part) => json('kv', { query: { ...part, count: true } }))).then(
    (counts) => (own.total = counts.reduce((sum, { count }) => sum + count, 0)),
    () => {}, // the progress then has no total
  );
  while (isWanted() && parts.length && goesOn()) {
    const query = { ...parts[0], match: encode(pattern), type, after: own.after, show: 'names' };
    const { entries, examined, next } = await (largest
      ? json('kv', { query: { ...query, largest: LARGEST } })
      : withSizes(query));
    if (!isWanted()) {
      return;
    }
    own.rows.push(...entries.map((entry) => ({ name: nameOf(entry), scope: query.keyspace, entry })));
    if (largest) {
      own.rows.sort((a, b) => b.entry.memoryBytes - a.entry.memoryBytes).splice(LARGEST);
    }
    own.examined += examined;
    own.after = next;
    parts.splice(0, next === undefined ? 1 : 0);
  }
  own.restsUntil = Date.now() + IDLE * (Date.now() - start);
}

function report({ rows, show, parts, examined, total, run }, trouble = '') {
  show(rows);
  const done = isDone({ parts });
  const of = !done && total > examined ? ` of ${whole(total)}` : '';
  byId('search').hidden = false;
  byId('search-progress').value = done ? 1 : examined / (total || Infinity);
  say(byId('search-state'), `${done ? 'Done' : run ? 'Searching' : 'Paused'}: ${whole(examined)}${of} keys examined`);
  say(byId('search-toggle'), run ? 'Stop' : 'Continue');
  byId('search-toggle').hidden = done;
  say(byId('keys-trouble'), trouble);
  say(byId('empty'), done ? 'No key matches.' : 'No match so far.');
}

byId('search-toggle').addEventListener('click', () => {
  if (current.run) {
    pauseSearch();
  } else {
    resume(current);
  }
});
