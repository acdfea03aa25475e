// The form beside the list: one key, with its value and its TTL.

import { address, scopeLabel } from './api.js';
import { documentTag, draftOf, drafts as elementDrafts, hasDraft, hideCollection, keepDraft as keepElementDraft, showCollection } from './collection.js';
import { Conflict, hideConflict, isSame, showConflict } from './conflict.js';
import { confirmed } from './dialog.js';
import { byId, refocus, say } from './dom.js';
import { INPUTS, createCollection, typeLabel } from './elements.js';
import { showHex } from './hex.js';
import { encode, label } from './names.js';
import { showJson } from './pretty.js';
import { openRenaming } from './rename.js';
import { mayWrite } from './rights.js';
import { updateTtl } from './search.js';
import { FORMS, contentOf, deleteKey, newsOf, readKey, readType, writeKey } from './store.js';
import { bytes, remaining } from './units.js';

export const NEW = '+'; // is no name of a key: there, a plus is %2B
export const NAMELESS = '$'; // stands for the empty name in an address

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

const storedTtl = () => (stored.ttlMillis === undefined ? 'never' : 'keep');
const isTooLong = ({ length, text }) => length !== undefined && text === undefined;
const typed = () => ({ value: value.value, ttl: ttl.value, type: type.value, first: first.value });
const isChanged = () =>
  value.value !== (stored.text ?? '') || ttl.value !== storedTtl() || first.value !== '' || isNamed();
const suggestedName = () => label(open.back.split('/').at(-1));
const isNamed = () => open.key === NEW && byId('name').value !== suggestedName();
const lifetime = () => ttl.value.trim() || storedTtl();

export async function openEditor({ keyspace, key: named }, back) {
  const key = named === NAMELESS ? '' : named || undefined;
  if (open && open.keyspace === keyspace && open.key === key) {
    return;
  }
  keepDraft();
  hideCollection();
  say(byId('news'), news);
  say(byId('collection-news'), news);
  news = '';
  open = key === undefined ? undefined : { keyspace, key, back };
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
    byId('name').value = draft?.name ?? suggestedName();
    byId('name').focus();
  } else {
    say(byId('facts'), 'Reading…');
    byId('key-name').focus();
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
  keepElementDraft();
  if (drafts.size || elementDrafts.size) {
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
  const { revision, length, context } = newer ?? stored;
  try {
    const known = length === undefined || context ? undefined : revision; // a save tells no facts, a leaderless revision no TTL
    const tag = documentTag(); // so that an unchanged document is not sent again
    const found = await readKey(asked.keyspace, asked.key, tag ?? known).catch((problem) => {
      if (problem.fields?.type !== 'urn:memdi:wrong-type') {
        throw problem;
      }
      return isChanged() ? readType(asked) : { type: 'collection' };
    });
    if (asked !== open || own < latest) {
      return;
    }
    latest = own;
    const isCollection = found ? found.type && found.type !== 'string' : tag;
    if ((isCollection || hasDraft(asked)) && !isChanged()) { // typed text keeps its form or card
      form.hidden = true;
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
    if (asked === open && own >= latest) {
      say(byId(form.hidden ? 'collection-facts' : 'facts'), `The key can't be read: ${problem.message}`);
    }
  }
}

function take(found) {
  updateTtl(open.key, found.ttlMillis);
  const isMine = found.text === value.value && found.form === stored.form && ttl.value === storedTtl();
  if (!isChanged() || isMine) {
    show(found);
  } else if (!newer && isSame(stored, found, lifetime() !== 'keep')) {
    stored = { ...found, text: stored.text, form: stored.form };
    showFacts(found);
  } else {
    newer = found;
    const text = isTooLong(found) ? FORMS.long : found.text;
    showConflict({ before: byId('value-label'), what: 'this key', seen: stored, now: found, text, take: takeTheirs, keep: keepMine });
    showFacts(found);
    showButtons();
  }
}

function takeTheirs() {
  show(newer);
  refocus('value', 'ttl');
  checkKey();
}

/** Their TTL stays, unless the user has typed one. */
function keepMine() {
  const typedTtl = lifetime() !== storedTtl() && ttl.value;
  if (isTooLong(stored) && newer.revision) { // the form has no value that could replace theirs
    show(newer);
  } else {
    stored = { ...newer, text: newer.text ?? stored.text ?? '', form: stored.form };
  }
  ttl.value = typedTtl || storedTtl();
  newer = undefined;
  hideConflict();
  showButtons();
  byId('save').disabled = false;
  refocus('save');
}

function show(found) {
  stored = found;
  newer = undefined;
  hideConflict();
  if (value.value !== (found.text ?? '')) {
    value.value = found.text ?? '';
  }
  ttl.value = storedTtl();
  const note = isTooLong(found) ? 'long' : found.form;
  say(byId('note'), FORMS[note] ?? '');
  showFacts(found);
  showButtons();
}

function showFacts({ type: held = 'string', revision, length, ttlMillis, values = 1 }) {
  if (revision && length === undefined) {
    say(byId('facts'), held === 'string' ? 'Reading…' : typeLabel(held));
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
  byId('save').hidden = !mine;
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
}

form.addEventListener('input', () => {
  say(byId('news'), '');
  showButtons();
});
type.addEventListener('change', showType);

form.addEventListener('submit', async (event) => {
  event.preventDefault();
  const asked = open;
  const isNew = asked.key === NEW;
  const question = { title: 'New key', text: 'The name is empty. Create a key with an empty name?', action: 'Create' };
  if (isNew && !byId('name').value && !((await confirmed(question)) && asked === open)) {
    return;
  }
  const conflict = isNew ? 'There is a key of this name already.' : '';
  change({ beginning: 'Saving…', success: 'Saved.', conflict }, async ({ keyspace, key, back }) => {
    const place = { keyspace, key: isNew ? encode(byId('name').value) : key };
    const lives = lifetime();
    if (type.value !== 'string') {
      const trouble = await createCollection(place, type.value, first.value, value.value, lives);
      byId('collection').dispatchEvent(new Event('keychange')); // a watch does not report it
      return () => leaveFor(`${back}/${place.key || NAMELESS}`, trouble || '');
    }
    const sent = isTooLong(stored) ? {} : { text: value.value, form: stored.form ?? 'text' };
    const revision = await writeKey(place, stored, { ...sent, ttl: lives });
    if (isNew) {
      return () => leaveFor(`${back}/${place.key || NAMELESS}`, 'Saved.');
    }
    return () => {
      const ttlMillis = lives === 'never' ? undefined : Infinity; // the next read tells how long the key lives
      const saved = revision ? { ...sent, revision, type: 'string', content: sent.form + sent.text, context: stored.context } : stored;
      stored = { ...saved, ttlMillis, deadline: ttlMillis };
      ttl.value = storedTtl();
    };
  });
});

byId('delete').addEventListener('click', async () => {
  const asked = open;
  const seen = stored; // the form continues behind the dialog
  const text = `Delete the key ${label(asked.key)} in ${scopeLabel(asked.keyspace)}? This can't be undone.`;
  if (!(await confirmed({ title: 'Delete', text, action: 'Delete' }))) {
    return;
  }
  if (asked !== open) {
    say(byId('news'), 'Nothing is deleted, since another key is open now.');
    return;
  }
  const conflict = 'Somebody else has changed this key. It is not deleted.';
  change({ beginning: 'Deleting…', success: '', conflict }, async ({ back }) => {
    await deleteKey(asked, seen);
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
    const renamed = { ...draft.stored, revision: 'renamed', length: undefined }; // revisions of two names can't be compared
    all.set(draftOf(to), { ...draft, stored: renamed }).delete(draftOf(from));
  }
  byId('keys').dispatchEvent(new Event('keyrenamed'));
  if (isOpen && !byId('keys').hidden) {
    location.replace(`${back}/${key || NAMELESS}`);
    await openEditor({ ...to, key: key || NAMELESS }, back);
    if (open?.key === key) {
      say(byId(form.hidden ? 'collection-news' : 'news'), 'Renamed.');
      byId(form.hidden ? 'collection-rename' : 'rename').focus();
    }
  }
}

/** Goes to another place, and keeps no draft. */
function leaveFor(place, message = '') {
  news = message;
  byId('name').value = suggestedName();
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
    outcome = problem instanceof Conflict ? conflict : newsOf(problem);
  }
  asked.isChanging = false;
  const draft = drafts.get(draftOf(asked));
  if (asked === open) {
    update?.();
    say(byId('news'), outcome);
    showButtons();
    refocus('key-name');
    await checkKey();
  } else if (update && draft?.value === sent.value && draft.ttl === sent.ttl) {
    drafts.delete(draftOf(asked));
  }
}
