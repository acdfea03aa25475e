// The card beside the list for a collection: a page of its elements, and a form for one of them.

import { scopeLabel } from './api.js';
import { confirmed } from './dialog.js';
import { byId, element, list, say } from './dom.js';
import {
  INPUTS,
  WORDS,
  deleteAll,
  expire,
  namedElement,
  readElements,
  removeElement,
  writeElement,
} from './elements.js';
import { encode, label } from './names.js';
import { showJson } from './pretty.js';
import { mayWrite } from './rights.js';
import { FORMS, contentOf, newsOf, textOf } from './store.js';
import { counted, remaining } from './units.js';

const PREVIEW = 120;

const card = byId('collection');
const name = byId('element-name');
const value = byId('element-value');
const ttl = byId('collection-ttl');
const news = byId('collection-news');

/** Unsaved drafts, by key. */
const drafts = new Map();

let open; // {keyspace, key, back, type, starts, next, isChanging}
let edited; // the field in the form, with its `form` of text; undefined for a new element
let reads = 0;

const draftOf = ({ keyspace, key }) => `${keyspace}/${key}`;
const isEntry = () => open.type === 'stream' && Boolean(edited); // which can't be changed
const isTyped = () => (edited ? value.value !== edited.text : Boolean(name.value || value.value));

/** Shows the key, or reads it again if it is open. */
export async function showCollection({ keyspace, key, back }) {
  if (open?.keyspace !== keyspace || open.key !== key) {
    hideCollection();
    open = { keyspace, key, back, starts: [undefined] };
    say(byId('collection-name'), label(key));
    say(byId('collection-facts'), 'Reading…');
    say(news, '');
    showRows([]);
    showGroups([]);
    ttl.value = '';
    byId('element').hidden = byId('element-pages').hidden = true;
    byId('collection-tools').hidden = !mayWrite(keyspace, key);
    byId('collection-close').href = back;
    fill(drafts.get(draftOf(open)));
    card.hidden = false;
  }
  await read();
}

export function hideCollection() {
  keepDraft();
  open = undefined;
  card.hidden = true;
}

function keepDraft() {
  if (open && isTyped()) {
    drafts.set(draftOf(open), { field: edited, nameText: name.value, text: value.value });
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

function fill({ field, nameText = '', text = '' } = {}) {
  edited = field;
  name.value = nameText;
  name.readOnly = Boolean(field);
  value.value = text;
  byId('element-cancel').hidden = !field;
  say(byId('element-save'), field ? 'Save' : 'Add');
  say(byId('element-note'), FORMS[field?.form] ?? '');
  showInputs();
}

function showInputs() {
  showJson(byId('element-json'), value.value);
  const inputs = INPUTS[open.type] ?? {};
  const shown = edited && { list: 'Index', stream: 'ID' }[open.type];
  say(byId('element-label'), shown ?? inputs.name ?? '');
  say(byId('element-value-label'), isEntry() ? 'Fields' : (inputs.value ?? ''));
  byId('element-name-field').hidden = !(shown ?? inputs.name);
  byId('element-value-field').hidden = !inputs.value;
  byId('element-save').hidden = value.readOnly = !mayWrite(open.keyspace, open.key) || isEntry();
}

async function read() {
  const asked = open;
  const own = ++reads;
  try {
    const found = await readElements(asked, asked.starts.at(-1));
    if (asked !== open || own !== reads) {
      return;
    }
    if (found?.elements.length === 0 && asked.starts.length > 1) {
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
    if (asked === open && own === reads) {
      say(byId('collection-facts'), `The key can't be read: ${problem.message}`);
    }
  }
}

function show({ type, ttlMillis, count, elements, next, groups = [] }) {
  Object.assign(open, { type, next });
  const lives = ttlMillis === undefined ? 'never expires' : `expires in ${remaining(ttlMillis)}`;
  say(byId('collection-facts'), [type, counted(count, WORDS[type]).replace('entrys', 'entries'), lives].join(' · '));
  showRows(elements, (each) => `${type} ${each.name}`);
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
    ...(mine ? [button('Remove', () => remove(shown))] : []),
  ];
  const heading = element('th', { scope: 'row', title: text, colspan: first.value ? 1 : 2 }, text);
  const cells = [heading, ...(first.value ? [preview] : []), element('td', { class: 'buttons' }, ...buttons)];
  return {
    root: element('tr', { 'data-element': first.name }, ...cells),
    update(now) {
      shown = now;
      if (now.value) {
        const content = textOf(now.value);
        const isBinary = content.form === 'base64';
        say(preview, isBinary ? 'bytes that are not text' : content.text.slice(0, PREVIEW));
        preview.classList.toggle('binary', isBinary);
      }
    },
  };
});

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
    say(news, `This key is a ${asked.type} now. Yours is not saved.`);
    return;
  }
  if (!edited && !name.value && INPUTS[asked.type].name) {
    say(news, `Type the ${INPUTS[asked.type].name.toLowerCase()} first.`);
    return;
  }
  change('Saved.', async () => {
    try {
      await writeElement(asked, asked.type, one, contentOf(sent.text, one.form));
    } catch (problem) {
      if (problem.status !== 412) {
        throw problem;
      }
      if (asked === open) {
        const field = { form: 'text', ...one, value: problem.fields.now, text: undefined };
        fill({ field, nameText: name.value, text: value.value });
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
  asked.isChanging = true;
  say(news, 'Saving…');
  const outcome = await action().then(() => success, newsOf);
  asked.isChanging = false;
  if (asked === open) {
    say(news, outcome);
  }
  card.dispatchEvent(new Event('keychange')); // a watch does not report collections
}
