// The form beside the list: one key, with its value and its TTL.

import { address, scopeLabel } from './api.js';
import { documentTag, drafts as elementDrafts, hideCollection, showCollection } from './collection.js';
import { confirmed } from './dialog.js';
import { byId, say } from './dom.js';
import { INPUTS, createCollection } from './elements.js';
import { showHex } from './hex.js';
import { encode, label } from './names.js';
import { showJson } from './pretty.js';
import { openRenaming } from './rename.js';
import { mayWrite } from './rights.js';
import { updateTtl } from './search.js';
import { FORMS, contentOf, deleteKey, newsOf, readKey, writeKey } from './store.js';
import { bytes, remaining } from './units.js';

export const NEW = '+'; // is no name of a key: there, a plus is %2B

const form = byId('editor');
const value = byId('value');
const ttl = byId('ttl');
const type = byId('type');
const first = byId('first'); // the first field or member of a new collection

/** Unsaved drafts, by key; it is there again when the key is opened again. */
const drafts = new Map();

let open; // {keyspace, key, back, isChanging}
let stored = {}; // what the form began with
let news = ''; // for the key that is opened next
let newer; // what somebody else has written since

// Answers may arrive in any order. One counts only if it is newer than what the form knows.
let begun = 0; // numbers the reads and changes
let latest = 0; // the last of them that the form has used

const draftOf = ({ keyspace, key }) => `${keyspace}/${key}`;
const storedTtl = () => (stored.ttlMillis === undefined ? 'never' : 'keep');
const isTooLong = ({ length, text }) => length !== undefined && text === undefined;
const typed = () => ({ value: value.value, ttl: ttl.value, type: type.value, first: first.value });
const isChanged = () =>
  value.value !== (stored.text ?? '') || ttl.value !== storedTtl() || first.value !== '';

export async function openEditor({ keyspace, key }, back) {
  if (open && open.keyspace === keyspace && open.key === key) {
    return;
  }
  keepDraft();
  hideCollection();
  say(byId('news'), news);
  news = '';
  open = key ? { keyspace, key, back } : undefined;
  form.hidden = !open;
  byId('keys').classList.toggle('editing', Boolean(open));
  if (!open) {
    return;
  }
  const isNew = key === NEW;
  byId('close').href = back;
  byId('name-field').hidden = byId('type-field').hidden = !isNew;
  say(byId('key-name'), isNew ? 'New key' : label(key));
  byId('download').href = address(`kv/${key}`, { keyspace });
  byId('download').hidden = byId('delete').hidden = isNew;
  const draft = drafts.get(draftOf(open));
  type.value = draft?.type ?? 'string';
  first.value = draft?.first ?? '';
  show(draft?.stored ?? {});
  if (draft) {
    value.value = draft.value;
    ttl.value = draft.ttl;
    showButtons();
  }
  if (isNew) {
    byId('name').value = draft?.name ?? label(back.split('/').at(-1));
    byId('name').focus();
  } else {
    say(byId('facts'), 'Reading…');
    await checkKey();
  }
}

function keepDraft() {
  if (open && isChanged()) {
    drafts.set(draftOf(open), { name: byId('name').value, ...typed(), stored });
  } else if (open) {
    drafts.delete(draftOf(open));
  }
}

window.addEventListener('beforeunload', (event) => {
  keepDraft();
  if (drafts.size) {
    event.preventDefault();
  }
});

/** Looks whether somebody has changed the key. What was typed meanwhile stays. */
export async function checkKey() {
  const asked = open;
  if (!asked || asked.key === NEW || asked.isChanging) {
    return;
  }
  const own = ++begun;
  const { revision, length, isRenamed } = newer ?? stored;
  try {
    const known = length === undefined || isRenamed ? undefined : revision; // a save does not tell the facts
    const tag = documentTag(); // so that an unchanged document is not sent again
    const found = await readKey(asked.keyspace, asked.key, tag ?? known);
    if (asked !== open || own < latest) {
      return;
    }
    latest = own;
    if (tag && !found) {
      await showCollection(asked);
      return;
    }
    hideCollection();
    form.hidden = false;
    if (found) {
      take(found);
    } else {
      showFacts(newer ?? stored);
    }
  } catch (problem) {
    if (asked !== open || own < latest) {
      return;
    }
    if (problem.fields?.type === 'urn:memdi:wrong-type') {
      latest = own;
      form.hidden = true;
      await showCollection(asked);
    } else {
      say(byId(form.hidden ? 'collection-facts' : 'facts'), `The key can't be read: ${problem.message}`);
    }
  }
}

function take(found) {
  updateTtl(open.key, found.ttlMillis);
  // Revisions of two names can't be compared, so the content tells whether somebody has changed a renamed key.
  const isUntouched = stored.isRenamed
    ? found.form && found.form === stored.form && found.text === stored.text && (found.ttlMillis === undefined) === (stored.ttlMillis === undefined)
    : found.revision === stored.revision;
  if (isChanged() && !newer && isUntouched) {
    stored = { ...stored, revision: found.revision, length: found.length, ttlMillis: found.ttlMillis, isRenamed: false };
    showFacts(found);
    return;
  }
  const isSame = found.text === value.value && found.form === stored.form;
  if (!isChanged() || (isSame && ttl.value === storedTtl())) {
    show(found);
    return;
  }
  newer = found;
  say(
    byId('conflict-text'),
    found.revision
      ? 'Somebody else has changed this key. Yours is not saved. The key now has this value:'
      : 'Somebody else has deleted this key. Yours is not saved.',
  );
  say(byId('newer'), found.revision ? (found.text ?? FORMS.long).slice(0, 5000) : '');
  byId('newer').hidden = !found.revision;
  byId('conflict').hidden = false;
  showFacts(found);
  showButtons();
}

function show(found) {
  stored = found;
  newer = undefined;
  byId('conflict').hidden = true;
  if (value.value !== (found.text ?? '')) {
    value.value = found.text ?? '';
  }
  ttl.value = storedTtl();
  const note = isTooLong(found) ? 'long' : found.form;
  say(byId('note'), FORMS[note] ?? '');
  showFacts(found);
  showButtons();
}

function showFacts({ revision, length, ttlMillis, values = 1 }) {
  if (revision && length === undefined) {
    say(byId('facts'), 'Reading…');
    return;
  }
  const facts = revision
    ? [
        ...(values > 1 ? [`the last of ${values} values; if you save, yours replaces them all`] : []),
        bytes(length),
        `revision ${revision.replaceAll('"', '')}`,
        ttlMillis === undefined ? 'never expires' : `expires in ${remaining(ttlMillis)}`,
      ]
    : [open?.key === NEW ? '' : 'This key does not exist.'];
  say(byId('facts'), facts.join(' · '));
}

function showButtons() {
  const { keyspace, key, isChanging = false } = open;
  const mine = key === NEW ? mayWrite(keyspace) : mayWrite(keyspace, key);
  byId('save').hidden = !mine || isTooLong(stored);
  value.readOnly = ttl.readOnly = byId('name').readOnly = byId('save').hidden || isChanging;
  byId('save').disabled = isChanging || Boolean(newer) || (key !== NEW && !isChanged());
  byId('delete').hidden = byId('rename').hidden = !mine || !stored.revision;
  byId('delete').disabled = byId('rename').disabled = type.disabled = first.readOnly = isChanging;
  showType();
  showJson(byId('json'), value.value);
  showHex(byId('hex'), value.hidden ? '' : value.value, stored.form === 'hex', () => contentOf(value.value, stored.form));
}

function showType() {
  const inputs = INPUTS[type.value];
  const word = !inputs?.first && inputs?.name?.toLowerCase();
  byId('first-field').hidden = !word;
  say(byId('first-label'), word ? `First ${word}` : '');
  value.placeholder = inputs?.value ?? '';
  value.hidden = Boolean(inputs && !inputs.value) || isTooLong(stored);
  byId('ttl-field').hidden = Boolean(inputs); // the card of a collection has its own
}

form.addEventListener('input', () => {
  say(byId('news'), '');
  showButtons();
});
type.addEventListener('change', showType);
byId('take-newer').addEventListener('click', () => show(newer));
byId('keep-mine').addEventListener('click', () => {
  const { text } = stored;
  stored = { ...newer, text: newer.text ?? text ?? '', form: stored.form };
  newer = undefined;
  byId('conflict').hidden = true;
  showButtons();
  byId('save').disabled = false;
});

form.addEventListener('submit', (event) => {
  event.preventDefault();
  const conflict = open.key === NEW ? 'There is a key of this name already.' : '';
  change({ beginning: 'Saving…', success: 'Saved.', conflict }, async ({ keyspace, key, back }) => {
    const name = key === NEW ? encode(byId('name').value) : key;
    if (type.value !== 'string') {
      await createCollection({ keyspace, key: name }, type.value, first.value, value.value);
      byId('collection').dispatchEvent(new Event('keychange')); // a watch does not report it
      return () => leaveFor(`${back}/${name}`);
    }
    const lives = ttl.value.trim();
    const sent = { text: value.value, form: stored.form ?? 'text' };
    const revision = await writeKey(keyspace, name, {
      ...sent,
      revision: stored.revision,
      ttl: lives === 'never' ? undefined : encode(lives),
    });
    if (key === NEW) {
      return () => leaveFor(`${back}/${name}`, 'Saved.');
    }
    return () => {
      stored = { ...sent, revision, ttlMillis: lives === 'never' ? undefined : Infinity };
      ttl.value = storedTtl(); // the next read tells how long the key lives
    };
  });
});

byId('delete').addEventListener('click', async () => {
  const asked = open;
  const { revision } = stored; // the form continues behind the dialog
  const text = `Delete the key ${label(asked.key)} in ${scopeLabel(asked.keyspace)}? This can't be undone.`;
  if (!(await confirmed({ title: 'Delete', text, action: 'Delete' }))) {
    return;
  }
  if (asked !== open) {
    say(byId('news'), 'Nothing is deleted, since another key is open now.');
    return;
  }
  const conflict = 'Somebody else has changed this key. It is not deleted.';
  change({ beginning: 'Deleting…', success: '', conflict }, async ({ keyspace, key, back }) => {
    await deleteKey(keyspace, key, revision);
    byId('keys').dispatchEvent(new CustomEvent('keygone', { detail: asked }));
    return () => leaveFor(back);
  });
});

byId('rename').addEventListener('click', () => openRenaming(open, follow));
byId('collection-rename').addEventListener('click', () => openRenaming(open, follow));

/** Opens a renamed key under its new name, with its unsaved edits. */
async function follow(from, key) {
  const to = { keyspace: from.keyspace, key };
  const isOpen = open && draftOf(open) === draftOf(from);
  const back = open?.back;
  if (isOpen) {
    openEditor({}); // closing keeps the drafts
  }
  for (const all of [drafts, elementDrafts].filter((each) => each.has(draftOf(from)))) {
    const draft = all.get(draftOf(from));
    all.set(draftOf(to), { ...draft, stored: { ...draft.stored, isRenamed: true } }).delete(draftOf(from));
  }
  byId('keys').dispatchEvent(new Event('keyrenamed'));
  if (isOpen && !byId('keys').hidden) {
    location.replace(`${back}/${key}`);
    await openEditor(to, back);
    if (open?.key === key) {
      say(byId(form.hidden ? 'collection-news' : 'news'), 'Renamed.');
      byId(form.hidden ? 'collection-rename' : 'rename').focus();
    }
  }
}

/** Goes to another place, and keeps no draft. */
function leaveFor(place, message = '') {
  news = message;
  stored = { text: value.value };
  first.value = '';
  ttl.value = storedTtl();
  location.hash = place;
}

/**
 * Does one thing at a time with the key, and says what came of it. `action` resolves with a function
 * that updates the form, which may show another key by then.
 */
async function change({ beginning, success, conflict }, action) {
  const asked = open;
  const sent = typed();
  if (asked.isChanging) {
    return;
  }
  asked.isChanging = true;
  latest = ++begun;
  showButtons();
  say(byId('news'), beginning);
  let update;
  let outcome = success;
  try {
    update = await action(asked);
  } catch (problem) {
    outcome = problem.status === 412 ? conflict : newsOf(problem);
  }
  asked.isChanging = false;
  const draft = drafts.get(draftOf(asked));
  if (asked === open) {
    update?.();
    say(byId('news'), outcome);
    showButtons();
    await checkKey();
  } else if (update && draft?.value === sent.value && draft.ttl === sent.ttl) {
    drafts.delete(draftOf(asked));
  }
}
