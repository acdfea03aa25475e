// The card beside the list for a collection: a page of its elements, and a form for one of them.

import { scopeLabel } from './api.js';
import { Conflict, changeOf, hasConflict, hideConflict, showConflict } from './conflict.js';
import { confirmed } from './dialog.js';
import { DOCUMENT } from './document.js';
import { byId, element, list, refocus, say } from './dom.js';
import {
  INPUTS,
  LABELS,
  WORDS,
  deleteAll,
  deleteIfUnchanged,
  expireAll,
  isSearchable,
  namedElement,
  readElements,
  readFieldTtls,
  removeElement,
  stateOf,
  typeLabel,
  writeElement,
} from './elements.js';
import { showHex } from './hex.js';
import { findElements } from './matches.js';
import { label } from './names.js';
import { showJson } from './pretty.js';
import { mayWrite } from './rights.js';
import { updateTtl } from './search.js';
import { FORMS, contentOf, newsOf, showPreview, textOf } from './store.js';
import { bytes, counted, remaining, whole } from './units.js';

/** The types with an order: its name, and that of its reverse. */
const ORDERS = {
  list: ['Head first', 'Tail first'],
  zset: ['Lowest first', 'Highest first'],
  stream: ['Oldest first', 'Newest first'],
};

const HIDDEN_TTL = 'You may not read the TTLs of fields. If this one has a TTL, a save removes it.';

for (const select of [byId('type'), byId('type-filter')]) {
  select.append(...Object.entries(LABELS).map(([type, text]) => new Option(text, type)));
}

const card = byId('collection');
const name = byId('element-name');
const value = byId('element-value');
const fieldTtl = byId('element-ttl');
const ttl = byId('collection-ttl');
const order = byId('element-order');
const news = byId('collection-news');

/** Unsaved drafts, by key. */
export const drafts = new Map();

let open; // {keyspace, key, back, type, state, seenTtl, starts, next, search, isReversed, hasFieldTtls, hidesTtls, isChanging, expanded, tree}
let edited; // the field in the form, with its `form` of text; undefined for a new element
let seen; // the state that the user has chosen to replace after a conflict
let reads = 0;

export const draftOf = ({ keyspace, key }) => `${keyspace}/${key}`;
const isEntry = () => open.type === 'stream' && Boolean(edited); // which can't be changed
const storedTtl = (field) => (field?.deadline ? 'keep' : 'never');
const isTyped = () =>
  fieldTtl.value !== storedTtl(edited) || (edited ? value.value !== edited.text : Boolean(name.value || value.value));
const typed = () => ({ nameText: name.value, text: value.value, ttlText: fieldTtl.value });

/** Whether the card has typed text for this key, and so stays whatever becomes of the key. */
export const hasDraft = (place) => (open && draftOf(open) === draftOf(place) ? isTyped() : drafts.get(draftOf(place))?.isTyped);

/** Shows the key, or reads it again if it is open. A search is not repeated: it may read all elements. */
export async function showCollection({ keyspace, key, back }) {
  if (open?.keyspace !== keyspace || open.key !== key) {
    hideCollection();
    const draft = drafts.get(draftOf({ keyspace, key }));
    open = { keyspace, key, back, type: draft?.type, starts: [undefined], expanded: new Set(['$']) };
    say(byId('collection-name'), label(key));
    say(byId('collection-facts'), 'Reading…');
    showRows([]);
    showGroups([]);
    say(byId('element-matches'), '');
    ttl.value = draft?.keyTtl ?? '';
    byId('element-search').value = '';
    byId('element').hidden = !draft;
    byId('element-pages').hidden = order.hidden = true;
    byId('collection-tools').hidden = !mayWrite(keyspace, key);
    byId('collection-close').href = back;
    fill(draft);
    card.hidden = false;
    refocus('collection-name');
  }
  if (!open.search) {
    await read();
  }
}

/** The ETag of the document that the card shows. */
export const documentTag = () => open?.tree?.tag;

export function hideCollection() {
  keepDraft();
  if (open) {
    hideConflict();
  }
  open = undefined;
  card.hidden = true;
}

export function keepDraft() {
  if (open && (isTyped() || ttl.value)) {
    drafts.set(draftOf(open), { ...typed(), field: edited, type: open.type, keyTtl: ttl.value, isTyped: isTyped() });
  } else if (open) {
    drafts.delete(draftOf(open));
  }
}

function fill({ field, nameText = '', text = '', ttlText = storedTtl(field) } = {}) {
  hideConflict();
  edited = field;
  seen = undefined;
  name.value = nameText;
  name.readOnly = Boolean(field);
  value.value = text;
  fieldTtl.value = ttlText;
  say(byId('element-save'), field ? 'Save' : 'Add');
  say(byId('element-note'), [FORMS[field?.form], field && open.hidesTtls && HIDDEN_TTL].filter(Boolean).join(' '));
  showInputs();
}

function showInputs() {
  byId('element-cancel').hidden = !edited && !isTyped();
  byId('element-save').disabled = byId('collection-expire').disabled = hasConflict();
  showJson(byId('element-json'), value.value);
  const hasBytes = Boolean(edited) && (open.type === 'hash' || open.type === 'list');
  showHex(byId('element-hex'), hasBytes ? value.value : '', edited?.form === 'hex', () => contentOf(value.value, edited?.form));
  byId('element-ttl-field').hidden = open.type !== 'hash' || !open.hasFieldTtls;
  const inputs = INPUTS[open.type] ?? {};
  name.placeholder = inputs.hint ?? '';
  const shown = edited && { list: 'Index', stream: 'ID' }[open.type];
  say(byId('element-label'), shown ?? inputs.name ?? '');
  say(byId('element-value-label'), isEntry() ? 'Fields' : (inputs.value ?? ''));
  byId('element-name-field').hidden = !(shown ?? inputs.name);
  byId('element-value-field').hidden = !inputs.value;
  byId('element-save').hidden = value.readOnly = fieldTtl.readOnly = !mayWrite(open.keyspace, open.key) || isEntry();
}

async function read() {
  const asked = open;
  const own = ++reads;
  const isWanted = () => asked === open && own === reads;
  const goesOn = (examined) => {
    if (isWanted()) {
      say(byId('element-matches'), `Searching: ${whole(examined)} examined`);
    }
    return isWanted() && !byId('keys').hidden;
  };
  try {
    const start = asked.starts.at(-1);
    const found = await (asked.search ? findElements(asked, start, goesOn) : readElements(asked, start));
    if (found?.type === 'hash' && asked.hasFieldTtls !== false) { // a denial is audited, so ask once
      asked.hasFieldTtls = await readFieldTtls(asked, found.elements);
    }
    if (!isWanted()) {
      return;
    }
    say(byId('element-matches'), found?.examined === undefined ? '' : matchesOf(found));
    if (found?.elements.length === 0 && !asked.search && asked.starts.length > 1) {
      asked.starts.pop(); // the last page has lost its last element
      await read();
    } else if (found && (found.type === asked.type || !isTyped())) {
      show(found);
    } else {
      showRows([]);
      showGroups([]);
      say(byId('collection-facts'), found ? `This key has the type ${typeLabel(found.type)} now.` : 'This key has no elements any more.');
    }
  } catch (problem) {
    if (isWanted()) {
      say(byId('element-matches'), '');
      say(byId('collection-facts'), `The key can't be read: ${problem.message}`);
    }
  }
}

const matchesOf = ({ elements, examined, next }) =>
  `${whole(elements.length)} found among ${whole(examined)} examined${next === undefined ? '' : '. The next page continues the search.'}`;

function show({ count, elements, next, groups = [], ...state }) {
  const { type, ttlMillis } = state;
  if (type !== open.type) {
    fill();
  }
  Object.assign(open, { type, state, next });
  updateTtl(open.key, ttlMillis);
  const lives = ttlMillis === undefined ? 'never expires' : `expires in ${remaining(ttlMillis)}`;
  const size = type === DOCUMENT ? `${bytes(count)} as text` : counted(count, WORDS[type]).replace('entrys', 'entries');
  say(byId('collection-facts'), [typeLabel(type), size, lives].join(' · '));
  card.dataset.type = type;
  byId('element-find').hidden = !isSearchable(type);
  order.hidden = !ORDERS[type];
  ORDERS[type]?.forEach((text, i) => say(order.options[i], text));
  order.selectedIndex = open.isReversed ? 1 : 0;
  showRows(elements, (each) => `${type} ${each.name} ${each.depth} ${each.isExpanded === undefined}`);
  showGroups(groups, (each) => each.name);
  showInputs();
  byId('element').hidden = !mayWrite(open.keyspace, open.key) && !edited;
  byId('element-previous').disabled = open.starts.length === 1;
  byId('element-next').disabled = next === undefined;
  byId('element-pages').hidden = open.starts.length === 1 && next === undefined;
}

const showGroups = list(byId('groups'), (first) => {
  const facts = element('span');
  return {
    root: element('li', {}, 'Group ', element('strong', {}, label(first.name)), ': ', facts),
    update: (now) => say(facts, now.facts),
  };
});

const showRows = list(byId('elements'), (first) => {
  let shown = first;
  const text = label(first.name);
  const mine = mayWrite(open.keyspace, open.key);
  const preview = element('td', { class: 'preview' });
  const button = (word, click) =>
    element('button', { type: 'button', 'aria-label': `${word} ${text}`, click }, word);
  const buttons = [
    ...(first.value ? [button(mine && open.type !== 'stream' ? 'Edit' : 'Show', () => edit(shown))] : []),
    ...(mine && !first.isPermanent ? [button('Remove', () => remove(shown))] : []),
  ];
  const note = element('small');
  const caption = label(first.caption ?? first.name);
  const branch = first.isExpanded === undefined ? undefined : element('button', { type: 'button', class: 'branch', click: () => toggle(shown) }, caption);
  const heading = element('th', { scope: 'row', title: text }, branch ?? caption, note);
  const cells = [heading, ...(first.value ? [preview] : []), element('td', { class: 'buttons' }, ...buttons)];
  const root = element('tr', { 'data-element': first.name }, ...cells);
  root.style.setProperty('--depth', first.depth ?? 0);
  return {
    root,
    update(now) {
      shown = now;
      branch?.setAttribute('aria-expanded', now.isExpanded);
      say(note, now.note ?? '');
      if (now.value) {
        showPreview(preview, now.value);
      }
    },
  };
});

const toggle = ({ path }) => turn(() => open.expanded.delete(path) || open.expanded.add(path));

/** Drops the typed text, and puts an element into the form, or none. */
function discard(field) {
  const content = field && textOf(field.value);
  fill(field ? { field: { ...field, ...content }, nameText: label(field.name), text: content.text } : {});
  byId('element').hidden = !field && !mayWrite(open.keyspace, open.key);
  refocus(field ? 'element-value' : 'element-name', 'element-value', 'collection-name');
  if (!field) {
    card.dispatchEvent(new Event('keychange')); // the card may have stayed only for its text
  }
}

const titleOf = (type, one) => one.around?.path ?? one.path ?? (one.name ? `the ${WORDS[type]} ${label(one.name)}` : 'this key');

async function edit(field) {
  const asked = open;
  const text = 'What you have typed is not saved. Discard it?';
  if ((isTyped() && !(await confirmed({ title: 'Discard', text, action: 'Discard' }))) || asked !== open) {
    return;
  }
  discard(field);
  say(news, '');
  value.focus();
}

async function remove(one) {
  const asked = open;
  const { type } = asked; // the page reads on behind the dialog
  const text = `Remove the ${WORDS[type]} ${label(one.name)}? This can't be undone.`;
  if ((await confirmed({ title: 'Remove', text, action: 'Remove' })) && asked === open) {
    const refused = (now) => `${changeOf(titleOf(type, one), stateOf(type, one), now)} Nothing is removed.`;
    byId('collection-name').focus(); // the row will go
    change(async () => ((await removeElement(asked, type, one)) ? 'Removed.' : 'Somebody else has removed it already.'), refused);
  }
}

byId('element').addEventListener('submit', async (event) => {
  event.preventDefault();
  const asked = open;
  const { type } = asked;
  const one = edited ?? namedElement(name.value);
  const sent = typed();
  const basis = seen ?? stateOf(type, one);
  if (!edited && !name.value && INPUTS[type].name) {
    say(news, `Type the ${INPUTS[type].name.toLowerCase()} first.`);
    return;
  }
  const isEmpty = !edited && !name.value && !value.value;
  if (isEntry() || (isEmpty && !(await confirmed({ title: 'Add', text: 'Add an empty element?', action: 'Add' }))) || asked !== open) {
    return;
  }
  change(async () => {
    await writeElement(asked, type, one, basis, contentOf(sent.text, one.form), sent.ttlText.trim() || storedTtl(one));
    const draft = asked === open ? typed() : drafts.get(draftOf(asked));
    if (Object.keys(sent).every((input) => draft?.[input] === sent[input])) {
      drafts.delete(draftOf(asked));
      if (asked === open) {
        fill();
      }
    }
    return 'Saved.';
  }, (now) => offer(one, basis, now));
});

/** Lets the user choose between the form and the state `now` of its element. */
function offer(one, basis, now) {
  const isPart = one.around && one.around.path !== one.path; // `now` has the array element around it
  const theirs = { ...one, value: now.value, deadline: now.deadline, around: one.around && { ...one.around, value: now.value } };
  const keep = () => {
    const { ttlText, ...mine } = typed();
    const field = edited || now.value ? { form: 'text', ...theirs, text: undefined } : undefined;
    fill({ ...mine, field, ttlText: ttlText === storedTtl(one) ? undefined : ttlText });
    seen = { ...now, revision: undefined };
    refocus('element-save');
  };
  const take = () => discard(now.value && !isPart && theirs);
  showConflict({ before: byId('element'), what: titleOf(open.type, one), seen: basis, now, text: now.value && textOf(now.value).text, take, keep });
}

byId('element').addEventListener('input', showInputs);
byId('element-cancel').addEventListener('click', () => discard());

ttl.addEventListener('input', () => (open.seenTtl = ttl.value ? (open.seenTtl ?? open.state) : undefined));
byId('collection-tools').addEventListener('submit', (event) => {
  event.preventDefault();
  const asked = open;
  const [basis, sent] = [asked.seenTtl ?? asked.state ?? {}, ttl.value];
  const choose = (state, text) => {
    asked.seenTtl = state;
    ttl.value = text;
    hideConflict();
    showInputs();
    refocus('collection-ttl');
  };
  const save = async () => {
    await expireAll(asked, basis, sent.trim());
    if (asked === open && ttl.value === sent) {
      choose(undefined, '');
    }
    return 'Saved.';
  };
  const choices = (now) => ({ take: () => choose(undefined, ''), keep: () => choose(now, ttl.value) });
  change(save, (now) => (now.type ? showConflict({ before: event.target, what: "the key's TTL", seen: basis, now, ...choices(now) }) : changeOf('', basis, now)));
});

byId('collection-delete').addEventListener('click', async () => {
  const asked = open;
  const { state = {} } = asked; // the page reads on behind the dialog
  const again = { title: 'Delete', text: 'Somebody else has changed this key meanwhile. Delete it all the same?', action: 'Delete' };
  const text = `Delete the key ${label(asked.key)} in ${scopeLabel(asked.keyspace)}, with all that it holds? This can't be undone.`;
  if ((await confirmed({ title: 'Delete', text, action: 'Delete' })) && asked === open) {
    change(async () => {
      await deleteIfUnchanged(asked, state).catch(async (problem) => {
        if (!problem.now?.type || !(await confirmed(again))) {
          throw problem;
        }
        await deleteAll(asked);
      });
      byId('keys').dispatchEvent(new CustomEvent('keygone', { detail: asked }));
      if (asked === open) {
        fill();
        ttl.value = '';
        location.hash = asked.back;
      }
    }, (now) => `${changeOf('this key', state, now)} Nothing is deleted.`);
  }
});

byId('element-next').addEventListener('click', () => turn(() => open.starts.push(open.next)));
byId('element-previous').addEventListener('click', () => turn(() => open.starts.pop()));

byId('element-find').addEventListener('submit', (event) => {
  event.preventDefault();
  restart({ search: byId('element-search').value });
});
byId('element-search').addEventListener('input', ({ target }) => !target.value && restart({ search: '' }));
order.addEventListener('change', () => restart({ isReversed: order.selectedIndex === 1 }));

const restart = (options) => turn(() => Object.assign(open, options, { starts: [undefined] }));

function turn(step) {
  const from = document.activeElement.id;
  step();
  byId('element-previous').disabled = byId('element-next').disabled = true;
  read().then(() => refocus(from, 'element-next', 'element-previous', 'collection-name'));
}

/** Does one thing at a time with the key. `action`, or `refused` after a conflict, may return the news. */
async function change(action, refused) {
  const asked = open;
  if (asked.isChanging) {
    return;
  }
  asked.isChanging = byId('collection-rename').disabled = true;
  say(news, 'Saving…');
  const outcome = await action().catch((problem) => (problem instanceof Conflict ? asked === open && refused(problem.now) : newsOf(problem)));
  asked.isChanging = byId('collection-rename').disabled = false;
  if (asked === open) {
    say(news, outcome ?? '');
    showInputs();
    refocus('take-newer', 'collection-name');
    if (asked.search) {
      read();
    }
  }
  card.dispatchEvent(new Event('keychange')); // a watch does not report collections
}
