// The dialog that renames a key. RENAMENX is atomic, keeps the TTL, and never replaces another key.

import { scopeLabel } from './api.js';
import { byId, say } from './dom.js';
import { encode, isText, label, nameOfBytes } from './names.js';
import { call, keyOf } from './ordered.js';
import { newsOf } from './store.js';

const form = byId('rename-form');
const dialog = form.parentElement;
const name = byId('rename-name');
const [yes, no] = [byId('rename-yes'), byId('rename-no')];

let asked; // {place, follow, isEscaped}

// A text field can't hold all bytes, nor line ends. Where it needs \xFF, a backslash is escaped too.
const escaped = (key) => key.split(/%(0A|0D|5C)/i).map((part, i) => (i % 2 ? `\\x${part}` : label(part))).join('');
const unescaped = (text) => text.split(/\\x([0-9a-f]{2})/i).map((part, i) => (i % 2 ? `%${part}` : encode(part))).join('');

/** @param follow is called with the place and the new name once the key is renamed */
export function openRenaming(place, follow) {
  if (!yes.disabled) { // otherwise, Esc has hidden a request that is still in flight
    asked = { place, follow, isEscaped: !isText(place.key) || /%0[AD]/i.test(place.key) };
    const note = asked.isEscaped ? ' In its name, \\xFF stands for the byte FF, and \\x5C for a backslash.' : '';
    say(byId('rename-text'), `The key ${label(place.key)} in ${scopeLabel(place.keyspace)} keeps its value and its TTL.${note}`);
    say(byId('rename-news'), '');
    name.value = (asked.isEscaped ? escaped : label)(place.key);
  }
  dialog.showModal();
}

async function rename({ place, isEscaped }) {
  const bytes = keyOf({ key: (isEscaped ? unescaped : encode)(name.value) });
  const key = nameOfBytes(bytes);
  if (!(await call(place, 'RENAMENX', bytes))) {
    throw new Error('There is a key of this name already. Nothing is changed.');
  }
  return key;
}

function reasonOf(problem) {
  if (problem.fields?.type === 'urn:memdi:cross-shard') {
    return 'This keyspace can only rename a key to a name with the same {hash tag}.';
  }
  return problem.message.endsWith('no such key') ? 'This key does not exist any more.' : newsOf(problem);
}

no.addEventListener('click', () => dialog.close());
form.addEventListener('submit', async (event) => {
  event.preventDefault();
  say(byId('rename-news'), '');
  yes.disabled = no.disabled = true;
  try {
    const key = await rename(asked);
    dialog.close();
    asked.follow(asked.place, key);
  } catch (problem) {
    dialog.showModal();
    say(byId('rename-news'), reasonOf(problem));
    name.focus();
  }
  yes.disabled = no.disabled = false;
});
