// The card beside the list for a collection: a page of its elements, and a form for one of them.

import { scopeLabel } from './api.js';
import { confirmed } from './dialog.js';
import { DOCUMENT } from './document.js';
import { byId, element, list, say } from './dom.js';
import {
  INPUTS,
  LABELS,
  WORDS,
  deleteAll,
  expire,
  isSearchable,
  namedElement,
  readElements,
  readFieldTtls,
  removeElement,
  typeLabel,
  writeElement,
} from './elements.js';
import { showHex } from './hex.js';
import { findElements } from './matches.js';
import { encode, label } from './names.js';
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

let open; // {keyspace, key, back, type, starts, next, search, isReversed, hasFieldTtls, isChanging, expanded, tree}
let edited; // the field in the form, with its `form` of text; undefined for a new element
let reads = 0;

const draftOf = ({ keyspace, key }) => `${keyspace}/${key}`;
const isEntry = () => open.type === 'stream' && Boolean(edited); // which can't be changed
const storedTtl = (field) => (field?.expires ? 'keep' : 'never');
const isTyped = () =>
  edited ? value.value !== edited.text || fieldTtl.value !== storedTtl(edited) : Boolean(name.value || value.value);

/** Shows the key, or reads it again if it is open. A search is not repeated: it may read all elements. */
export async function showCollection({ keyspace, key, back }) {
  if (open?.keyspace !== keyspace || open.key !== key) {
    hideCollection();
    open = { keyspace, key, back, starts: [undefined], expanded: new Set(['$']) };
    say(byId('collection-name'), label(key));
    say(byId('collection-facts'), 'Reading…');
    say(news, '');
    showRows([]);
    showGroups([]);
    say(byId('element-matches'), '');
    ttl.value = byId('element-search').value = '';
    byId('element').hidden = byId('element-pages').hidden = order.hidden = true;
    byId('collection-tools').hidden = !mayWrite(keyspace, key);
    byId('collection-close').href = back;
    fill(drafts.get(draftOf(open)));
    card.hidden = false;
  }
  if (!open.search) {
    await read();
  }
}

/** The ETag of the document that the card shows. */
export const documentTag = () => open?.tree?.tag;

export function hideCollection() {
  keepDraft();
  open = undefined;
  card.hidden = true;
}

function keepDraft() {
  if (open && isTyped()) {
    drafts.set(draftOf(open), { field: edited, nameText: name.value, text: value.value, ttlText: fieldTtl.value });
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

function fill({ field, nameText = '', text = '', ttlText = storedTtl(field) } = {}) {
  edited = field;
  name.value = nameText;
  name.readOnly = Boolean(field);
  value.value = text;
  fieldTtl.value = ttlText;
  byId('element-cancel').hidden = !field;
  say(byId('element-save'), field ? 'Save' : 'Add');
  say(byId('element-note'), FORMS[field?.form] ?? '');
  showInputs();
}

function showInputs() {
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
    } else if (found) {
      show(found);
    } else {
      showRows([]);
      showGroups([]);
      say(byId('collection-facts'), 'This key has no elements any more.');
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

function show({ type, ttlMillis, count, elements, next, groups = [] }) {
  Object.assign(open, { type, next });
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

async function edit(field) {
  const asked = open;
  const text = 'What you have typed is not saved. Discard it?';
  if ((isTyped() && !(await confirmed({ title: 'Discard', text, action: 'Discard' }))) || asked !== open) {
    return;
  }
  const content = textOf(field.value);
  fill({ field: { ...field, ...content, type: asked.type }, nameText: label(field.name), text: content.text });
  say(news, '');
  byId('element').hidden = false;
  value.focus();
}

async function remove(one) {
  const asked = open;
  const { type } = asked; // the page reads on behind the dialog
  const text = `Remove the ${WORDS[type]} ${label(one.name)}? This can't be undone.`;
  if ((await confirmed({ title: 'Remove', text, action: 'Remove' })) && asked === open) {
    change('Removed.', () => removeElement(asked, type, one));
  }
}

byId('element').addEventListener('submit', (event) => {
  event.preventDefault();
  const asked = open;
  const one = edited ?? namedElement(name.value);
  const sent = { nameText: name.value, text: value.value };
  if (isEntry()) {
    return;
  }
  if (edited?.type && edited.type !== asked.type) {
    say(news, `This key is a ${typeLabel(asked.type)} now. Yours is not saved.`);
    return;
  }
  if (!edited && !name.value && INPUTS[asked.type].name) {
    say(news, `Type the ${INPUTS[asked.type].name.toLowerCase()} first.`);
    return;
  }
  change('Saved.', async () => {
    try {
      await writeElement(asked, asked.type, one, contentOf(sent.text, one.form), fieldTtl.value.trim());
    } catch (problem) {
      if (problem.status !== 412) {
        throw problem;
      }
      if (asked === open) {
        const field = { form: 'text', ...one, value: problem.fields.now, text: undefined };
        fill({ field, nameText: name.value, text: value.value, ttlText: fieldTtl.value });
      }
      throw new Error(
        `${one.value ? 'Somebody else has changed this field' : 'There is a field of this name already'}.` +
          ' Yours is not saved: save again to replace it.',
      );
    }
    const draft = asked === open ? { nameText: name.value, text: value.value } : drafts.get(draftOf(asked));
    if (draft?.nameText === sent.nameText && draft.text === sent.text) {
      drafts.delete(draftOf(asked));
      if (asked === open) {
        fill();
      }
    }
  });
});

value.addEventListener('input', showInputs);
byId('element-cancel').addEventListener('click', () => {
  fill();
  byId('element').hidden = !mayWrite(open.keyspace, open.key);
});

byId('collection-tools').addEventListener('submit', (event) => {
  event.preventDefault();
  change('Saved.', () => expire(open, encode(ttl.value.trim())));
});

byId('collection-delete').addEventListener('click', async () => {
  const asked = open;
  const text = `Delete the key ${label(asked.key)} in ${scopeLabel(asked.keyspace)}, with all that it holds? This can't be undone.`;
  if ((await confirmed({ title: 'Delete', text, action: 'Delete' })) && asked === open) {
    change('', async () => {
      await deleteAll(asked);
      byId('keys').dispatchEvent(new CustomEvent('keygone', { detail: asked }));
      if (asked === open) {
        fill();
        location.hash = asked.back;
      }
    });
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
  step();
  byId('element-previous').disabled = byId('element-next').disabled = true;
  read();
}

/** Does one thing at a time with the key, and says what came of it. */
async function change(success, action) {
  const asked = open;
  if (asked.isChanging) {
    return;
  }
  asked.isChanging = byId('collection-rename').disabled = true;
  say(news, 'Saving…');
  const outcome = await action().then(() => success, newsOf);
  asked.isChanging = byId('collection-rename').disabled = false;
  if (asked === open) {
    say(news, outcome);
    if (asked.search) {
      read();
    }
  }
  card.dispatchEvent(new Event('keychange')); // a watch does not report collections
}
