// The table of keyspaces, and the form that creates one.

import { json } from './api.js';
import { freeze, report, thaw } from './commands.js';
import { byId, element, list, row, say } from './dom.js';
import { encode } from './names.js';
import { openResharding } from './resharding.js';
import { may } from './rights.js';
import { newsOf } from './store.js';
import { bytes, whole } from './units.js';

const form = byId('keyspace-form');
const showRows = list(byId('keyspace-rows'), ({ texts: [keyspace] }) => {
  const { root, update } = row('', '', 'roomy', 'roomy', 'roomy', 'number', 'number');
  let frozen;
  let shards;
  const label = `Reshard ${keyspace}`;
  const reshard = element('button', { type: 'button', 'aria-label': label, click: () => openResharding(keyspace, shards) }, 'Reshard');
  const button = element('button', { type: 'button', click: () => (frozen ? thaw : freeze)(keyspace) });
  root.append(element('td', { class: 'commands' }, button, ' ', reshard));
  return {
    root,
    update(item) {
      update(item);
      frozen = item.state === 'frozen';
      shards = item.shards;
      button.hidden = reshard.hidden = item.mode === 'leaderless' || !may('operate');
      say(button, frozen ? 'Thaw' : 'Freeze');
      button.setAttribute('aria-label', `${button.textContent} ${keyspace}`);
    },
  };
});

/** @param shards the size of each shard, as far as it is known */
export function showKeyspaces(keyspaces, shards) {
  const rows = keyspaces.map((one) => {
    const { keyspace, mode, durability, engine = 'memory', eviction = 'noeviction', redeliver, quota, state } = one;
    const parts = mode === 'leaderless' ? [one] : shards.filter((shard) => shard.keyspace === keyspace);
    const isKnown = parts.length > 0 && parts.every(({ keys }) => Number.isFinite(keys));
    const size = (field, write) =>
      (isKnown ? write(parts.reduce((sum, part) => sum + part[field], 0)) : '–') +
      (quota?.[field] ? ` of ${write(quota[field])}` : '');
    const kind = [mode, redeliver === 'off' && 'no redelivery', state?.replace('-', ' ')].filter(Boolean).join(', ');
    const texts = [keyspace, kind, durability, engine, eviction, size('keys', whole), size('bytes', bytes)];
    return { texts, mode, state, shards: one.shards };
  });
  showRows(rows, ({ texts }) => texts[0]);
}

/** A disabled field is not sent. */
function showFields() {
  for (const field of form.querySelectorAll('[data-mode]')) {
    field.hidden = field.control.disabled = field.dataset.mode !== form.elements.mode.value;
  }
}

byId('new-keyspace').addEventListener('click', () => {
  form.reset();
  showFields();
  say(byId('keyspace-news'), '');
  form.parentElement.showModal();
});
form.addEventListener('change', showFields);
byId('keyspace-cancel').addEventListener('click', () => form.parentElement.close());

form.addEventListener('submit', async (event) => {
  event.preventDefault();
  const { name, ...query } = Object.fromEntries([...new FormData(form)].map(([key, value]) => [key, encode(value.trim())]));
  byId('keyspace-create').disabled = true;
  say(byId('keyspace-news'), '');
  try {
    const options = { method: 'PUT', query: { ...query, timeout: '30s' }, patience: 60_000 };
    const { message, obstacles } = await json(`cluster/keyspaces/${name}`, options);
    form.parentElement.close();
    report(`${message}.`, obstacles);
  } catch (problem) {
    say(byId('keyspace-news'), newsOf(problem).replace(/^bytes:/, 'Quota:'));
  }
  byId('keyspace-create').disabled = false;
});
