// The choice of a database on the page of keys, with the number of keys in each.

import { json } from './api.js';
import { byId, element, list, say } from './dom.js';
import { counted, whole } from './units.js';

const REST = 3000; // between two counts, at least
const IDLE = 5; // how much longer than a count the rest is: a count may read all keys from a disk

let shown; // {keyspace, database, keys, internal, isDue, rested}

const showOptions = list(byId('database'), ({ number }) => {
  const root = element('option', { value: number });
  return { root, update: ({ text }) => say(root, text) };
});

export function showDatabases(scope) {
  const [keyspace, database = '0'] = scope.split('@');
  shown = shown?.keyspace === keyspace ? Object.assign(shown, { database }) : { keyspace, database, keys: [] };
  show();
}

function show() {
  const { keys, internal = 0, database } = shown;
  const options = keys.map((count, number) => ({ number, text: count ? `${number} (${counted(count, 'key')})` : number }));
  showOptions(options, ({ number }) => number);
  byId('database').value = database;
  byId('database-field').hidden = keys.length < 2;
  const all = keys.reduce((sum, count) => sum + count, internal);
  say(byId('count-all'), all > keys[database] ? `${whole(all)} in the keyspace${internal ? ` (${whole(internal)} internal)` : ''}` : '');
}

export async function countDatabases() {
  const own = shown;
  if (!own.isDue) {
    own.isDue = true;
    await own.rested;
    Object.assign(own, { isDue: false, rested: countAndRest(own) });
  }
}

async function countAndRest(own) {
  const start = Date.now();
  // the list of keys reports the trouble
  Object.assign(own, await json('databases', { query: { keyspace: own.keyspace } }).catch(() => ({})));
  show();
  const took = own.keys.length ? Date.now() - start : 0; // there is no choice before the first count
  await new Promise((done) => setTimeout(done, Math.max(REST, IDLE * took)));
}
