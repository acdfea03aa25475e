// Finds keys by a glob pattern and a type, or the largest of them.
// The node examines one page of keys for each request.

import { json } from './api.js';
import { byId, say } from './dom.js';
import { withSizes } from './folders.js';
import { encode, nameOf } from './names.js';
import { readablePrefixes } from './rights.js';
import { whole } from './units.js';

const MATCHES = 100; // a search pauses after this many more matches,
const KEYS = 200_000; // or after this many more keys

const LARGEST = 50;

let current; // {keyspace, match, type, largest, show, rows, prefixes, after, examined, total, run}

/** The percent-encoded prefixes below which the user may read matches of the pattern. */
export function prefixesOf(keyspace, pattern) {
  const fixed = pattern.match(/^[^*?[\\]*/)[0];
  return readablePrefixes(keyspace)
    .filter((own) => own.startsWith(fixed) || fixed.startsWith(own))
    .map((own) => encode(own.length > fixed.length ? own : fixed));
}

/** @param show gets all rows that were found so far */
export function search(keyspace, { pattern, type, largest }, show) {
  const prefixes = prefixesOf(keyspace, pattern);
  const own = { keyspace, match: encode(pattern), type, largest, show, rows: [], prefixes, examined: 0 };
  current = own;
  Promise.all(prefixes.map((prefix) => json('kv', { query: { keyspace, prefix, count: true } }))).then(
    (counts) => (own.total = counts.reduce((sum, { count }) => sum + count, 0)),
    () => {}, // the progress then has no total
  );
  resume(own);
}

export function endSearch() {
  current = undefined;
  byId('search').hidden = true;
}

/** A search for the largest keys would continue behind another page. */
export function pauseSearch() {
  if (current?.run) {
    current.run = undefined;
    report(current);
  }
}

export function forget(name) {
  current?.show((current.rows = current.rows.filter((row) => row.name !== name)));
}

/** Matches are not read again, so the open key reports its TTL. */
export function updateTtl(name, ttlMillis) {
  current?.rows.forEach((row) => row.name === name && (row.entry.ttlMillis = ttlMillis));
  current?.show(current.rows);
}

async function resume(own) {
  const { keyspace, match, type, largest, prefixes } = own;
  const [lastRow, lastKey] = [own.rows.length + MATCHES, own.examined + KEYS];
  const run = (own.run = {});
  const isWanted = () => own === current && own.run === run;
  let trouble = '';
  try {
    while (prefixes.length && (largest || (own.rows.length < lastRow && own.examined < lastKey))) {
      report(own);
      const query = { keyspace, match, type, prefix: prefixes[0], after: own.after, show: 'names' };
      const { entries, examined, next } = await (largest
        ? json('kv', { query: { ...query, largest: LARGEST } })
        : withSizes(query));
      if (!isWanted()) {
        return;
      }
      own.rows.push(...entries.map((entry) => ({ name: nameOf(entry), entry })));
      if (largest) {
        own.rows.sort((a, b) => b.entry.memoryBytes - a.entry.memoryBytes).splice(LARGEST);
      }
      own.examined += examined;
      own.after = next;
      prefixes.splice(0, next === undefined ? 1 : 0);
    }
  } catch ({ message }) {
    trouble = `The search can't continue: ${message}.`;
  }
  if (isWanted()) {
    own.run = undefined;
    report(own, trouble);
  }
}

function report({ rows, show, prefixes, examined, total, run }, trouble = '') {
  show(rows);
  const isDone = prefixes.length === 0;
  const of = !isDone && total > examined ? ` of ${whole(total)}` : '';
  byId('search').hidden = false;
  byId('search-progress').value = isDone ? 1 : examined / (total || Infinity);
  say(byId('search-state'), `${isDone ? 'Done' : run ? 'Searching' : 'Paused'}: ${whole(examined)}${of} keys examined`);
  say(byId('search-toggle'), run ? 'Stop' : 'Continue');
  byId('search-toggle').hidden = isDone;
  say(byId('keys-trouble'), trouble);
  say(byId('empty'), isDone ? 'No key matches.' : 'No match so far.');
}

byId('search-toggle').addEventListener('click', () => {
  if (current.run) {
    pauseSearch();
  } else {
    resume(current);
  }
});
