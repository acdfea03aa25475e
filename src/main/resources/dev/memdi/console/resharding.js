// Running reshardings, and the form that starts one.

import { json } from './api.js';
import { cancelResharding, report } from './commands.js';
import { byId, element, list, say } from './dom.js';
import { encode } from './names.js';
import { may } from './rights.js';
import { newsOf } from './store.js';

const form = byId('reshard-form');
let chosen = '';

const showRows = list(byId('reshardings'), ({ keyspace }) => {
  const text = element('span');
  const progress = element('progress', { max: 100, 'aria-label': `Resharding of ${keyspace}` });
  const label = `Cancel the resharding of ${keyspace}`;
  const button = element('button', { type: 'button', 'aria-label': label, click: () => cancelResharding(keyspace) }, 'Cancel');
  return {
    root: element('li', {}, text, progress, button),
    update({ summary, phase, percent }) {
      say(text, summary.replace(/^k/, 'K'));
      progress.value = percent;
      button.hidden = phase === 'cancelling' || !may('operate');
    },
  };
});

export function showReshardings(keyspaces) {
  showRows(keyspaces.filter(({ phase }) => phase !== 'idle'), ({ keyspace }) => keyspace);
}

export function openResharding(keyspace, shards) {
  chosen = keyspace;
  say(byId('reshard-title'), `Reshard ${keyspace}`);
  say(byId('reshard-news'), '');
  form.elements.shards.value = shards;
  form.parentElement.showModal();
}

byId('reshard-close').addEventListener('click', () => form.parentElement.close());

async function send(button, wish) {
  button.disabled = true;
  try {
    const path = `cluster/keyspaces/${encode(chosen)}/resharding`;
    const { message, obstacles } = await json(path, { method: 'PUT', query: { ...wish, timeout: '15s' }, patience: 60_000 });
    form.parentElement.close();
    report(`${message}.`, obstacles);
  } catch (problem) {
    say(byId('reshard-news'), newsOf(problem));
  }
  button.disabled = false;
}

byId('reshard-postpone').addEventListener('click', ({ target }) => send(target, { postpone: '6h' }));
byId('reshard-auto').addEventListener('click', ({ target }) => send(target, { shards: 'auto' }));
form.addEventListener('submit', (event) => {
  event.preventDefault();
  send(byId('reshard-start'), { shards: form.elements.shards.valueAsNumber });
});
