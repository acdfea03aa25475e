// Finds keys by a glob pattern. The node examines one page of keys for each request.

import { json } from './api.js';
import { byId, say } from './dom.js';
import { encode, nameOf } from './names.js';
import { readablePrefixes } from './rights.js';
import { whole } from './units.js';

const MATCHES = 100; // a search pauses after this many more matches,
const KEYS = 200_000; // or after this many more keys

let current; // {keyspace, match, show, rows, prefixes, after, examined, total, run}

/** @param show gets all rows that were found so far */
export function search(keyspace, pattern, show) {
  const fixed = pattern.match(/^[^*?[\\]*/)[0];
  const prefixes = readablePrefixes(keyspace)
    .filter((own) => own.startsWith(fixed) || fixed.startsWith(own))
    .map((own) => encode(own.length > fixed.length ? own : fixed));
  const own = { keyspace, match: encode(pattern), show, rows: [], prefixes, examined: 0 };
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

export function forget(name) {
  current?.show((current.rows = current.rows.filter((row) => row.name !== name)));
}

async function resume(own) {
  const { keyspace, match, prefixes } = own;
  const [lastRow, lastKey] = [own.rows.length + MATCHES, own.examined + KEYS];
  const run = (own.run = {});
  const isWanted = () => own === current && own.run === run;
  let trouble = '';
  try {
    while (prefixes.length && own.rows.length < lastRow && own.examined < lastKey) {
      report(own);
      const query = { keyspace, match, prefix: prefixes[0], after: own.after, show: 'names' };
      const { entries, examined, next } = await json('kv', { query });
      if (!isWanted()) {
        return;
      }
      own.rows.push(...entries.map((entry) => ({ name: nameOf(entry), entry })));
      own.examined += examined;
      own.after = next;
      prefixes.splice(0, next === undefined ? 1 : 0);
    }
  } catch ({ message }) {
    trouble = `The search can't go on: ${message}.`;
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
  say(byId('empty'), isDone ? 'No key matches this pattern.' : 'No match so far.');
}

byId('search-toggle').addEventListener('click', () => {
  if (current.run) {
    current.run = undefined;
    report(current);
  } else {
    resume(current);
  }
});
