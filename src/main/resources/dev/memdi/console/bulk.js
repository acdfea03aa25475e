// Deletes the keys of a folder or a search, after a preview of them.
// The preview and the deletion read the same filter a page at a time, so neither holds all names.

import { json, scopeLabel } from './api.js';
import { byId, element, say } from './dom.js';
import { deleteAll } from './elements.js';
import { label, nameOf } from './names.js';
import { call, keyOf } from './ordered.js';
import { mayWrite } from './rights.js';
import { newsOf } from './store.js';
import { counted, whole } from './units.js';

const MAX_LISTED = 100;
const BATCH = 100; // keys of one DEL
const CONFIRMATION = 'delete';

const dialog = byId('bulk');
const progress = byId('bulk-progress');

let job; // {filter, phase, matches, whenChanged}; the phase is preview, ready, deleting or over

/**
 * Opens the dialog. It keeps its filter, whatever the page behind it shows later.
 *
 * @param filter `{keyspace, prefixes, match, type, text}`; `prefixes` and `match` are percent-encoded
 * @param whenChanged called after keys may have been deleted
 */
export async function openBulkDeletion(filter, whenChanged) {
  const own = (job = { filter, matches: 0, whenChanged });
  let [examined, denied] = [0, 0];
  say(byId('bulk-filter'), `${filter.text} in ${scopeLabel(filter.keyspace)}${filter.type ? `, of the type ${filter.type}` : ''}`);
  byId('bulk-keys').replaceChildren();
  byId('bulk-typed').value = '';
  progress.removeAttribute('value');
  enter(own, 'preview', 'Searching…');
  dialog.showModal();
  try {
    for await (const page of pagesOf(filter)) {
      if (own.phase !== 'preview') {
        return;
      }
      const listed = page.names.slice(0, Math.max(0, MAX_LISTED - own.matches));
      byId('bulk-keys').append(...listed.map((name) => element('li', {}, label(name))));
      own.matches += page.names.length;
      examined += page.examined;
      denied += page.denied;
      enter(own, 'preview', `Searching: ${counted(own.matches, 'key')} so far, ${whole(examined)} examined`);
    }
  } catch ({ message }) {
    enter(own, 'over', `The preview has failed: ${message}. Nothing is deleted.`);
    return;
  }
  const sentences = [
    own.matches ? `${counted(own.matches, 'key')} will be deleted. This can't be undone.` : 'There is no key to delete.',
    own.matches > MAX_LISTED && `The list shows the first ${MAX_LISTED}.`,
    denied && `You have no permission to delete ${counted(denied, 'other matching key')}.`,
  ];
  enter(own, own.matches ? 'ready' : 'over', sentences.filter(Boolean).join(' '));
}

/** Yields the matching keys that the user may write, and the number of the other matches. */
async function* pagesOf({ keyspace, prefixes, match, type }) {
  for (const prefix of prefixes) {
    let after;
    do {
      const { entries, examined, next } = await json('kv', { query: { keyspace, prefix, match, type, after, show: 'names' } });
      const names = entries.map(nameOf).filter((name) => mayWrite(keyspace, name));
      yield { names, examined, denied: entries.length - names.length };
      after = next;
    } while (after !== undefined);
  }
}

/** Resolves with the number of these keys that existed. */
async function deleteKeys(keyspace, names) {
  const places = names.map((key) => ({ keyspace, key }));
  try {
    return await call(places[0], 'DEL', ...places.slice(1).map(keyOf));
  } catch (problem) {
    if (problem.status === 403) { // `mayWrite` knows only the start of the user's patterns
      let allowed = 0;
      for (const name of names.length > 1 ? names : []) {
        allowed += await deleteKeys(keyspace, [name]);
      }
      return allowed;
    }
    if (problem.fields?.type !== 'urn:memdi:context-missing') {
      throw problem;
    }
  }
  let deleted = 0;
  for (const place of places) { // this leaderless keyspace refuses DEL
    try {
      await deleteAll(place);
      deleted++;
    } catch (problem) {
      if (problem.status !== 404 && problem.status !== 412) { // or else the key is gone already
        throw problem;
      }
    }
  }
  return deleted;
}

async function deleteMatches(own) {
  let deleted = 0;
  const report = () => {
    const total = Math.max(deleted, own.matches);
    if (own === job) {
      progress.value = deleted / total;
    }
    return `${whole(deleted)} of ${counted(total, 'key')} deleted`;
  };
  enter(own, 'deleting', report());
  try {
    for await (const { names } of pagesOf(own.filter)) {
      for (let at = 0; at < names.length && !own.isStopped; at += BATCH) {
        deleted += await deleteKeys(own.filter.keyspace, names.slice(at, at + BATCH));
        enter(own, 'deleting', report());
      }
      if (own.isStopped) {
        break;
      }
    }
    enter(own, 'over', own.isStopped ? `Stopped: ${report()}.` : `Done: ${counted(deleted, 'key')} deleted.`);
  } catch (problem) {
    enter(own, 'over', `${report()}, then a request failed: ${newsOf(problem)}`);
  }
  own.whenChanged();
}

function enter(own, phase, state) {
  if (own !== job) {
    return; // its dialog was closed
  }
  own.phase = phase;
  say(byId('bulk-state'), state);
  say(byId('bulk-no'), { deleting: 'Stop', over: 'Close' }[phase] ?? 'Cancel');
  say(byId('bulk-yes'), `Delete ${counted(own.matches, 'key')}`);
  progress.hidden = phase === 'ready' || phase === 'over';
  byId('bulk-field').hidden = byId('bulk-yes').hidden = phase !== 'ready';
  byId('bulk-yes').disabled = byId('bulk-typed').value !== CONFIRMATION;
}

byId('bulk-typed').addEventListener('input', ({ target }) => (byId('bulk-yes').disabled = target.value !== CONFIRMATION));
byId('bulk-yes').addEventListener('click', () => deleteMatches(job));
byId('bulk-no').addEventListener('click', () => (job.phase === 'deleting' ? (job.isStopped = true) : dialog.close()));
dialog.addEventListener('close', () => { // also by Esc: nothing continues unseen
  Object.assign(job, { isStopped: true, phase: 'over' });
  job = undefined;
});
