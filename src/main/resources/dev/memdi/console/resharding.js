// Running reshardings, and the form that starts one.

import { json } from './api.js';
import { cancelResharding, report } from './commands.js';
import { byId, element, list, say } from './dom.js';
import { encode } from './names.js';
import { may } from './rights.js';
import { newsOf } from './store.js';
import { bytes } from './units.js';

const TYPING = 300; // the pause after which a number of shards is planned

const form = byId('reshard-form');
let chosen = '';
let planning; // the timer of the latest dry run: answers to earlier ones are dropped

const showRows = list(byId('reshardings'), ({ keyspace }) => {
  const text = element('span');
  const progress = element('progress', { max: 100, 'aria-label': `Resharding of ${keyspace}` });
  const note = element('small');
  const label = `Cancel the resharding of ${keyspace}`;
  const button = element('button', { type: 'button', 'aria-label': label, click: () => cancelResharding(keyspace) }, 'Cancel');
  return {
    root: element('li', {}, text, progress, note, button),
    update({ summary, phase, percent, copiedBytes, totalBytes }) {
      say(text, summary.replace(/^k/, 'K').replace(/: \d+ % of [^;]*/, '')); // the note has these
      progress.value = percent;
      const copied = phase === 'switching' ? totalBytes : Math.min(copiedBytes, totalBytes);
      say(note, `${percent} %${totalBytes ? `, ${bytes(copied)} of ${bytes(totalBytes)}` : ''}`);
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
  plan();
  form.parentElement.showModal();
}

const route = () => `cluster/keyspaces/${encode(chosen)}/resharding`;

const showNeeds = list(byId('reshard-needs'), (text) => ({ root: element('li', {}, text), update() {} }));

function showPlan({ message, obstacles = [], isError = false }) {
  say(byId('reshard-verdict'), message.replace(/^k/, 'K'));
  byId('reshard-verdict').classList.toggle('error', isError);
  showNeeds(obstacles, String);
}

/** Shows the dry run for the number in the form: the space that each node needs, or what is missing. */
function plan() {
  const { validity, valueAsNumber: shards } = form.elements.shards;
  clearTimeout(planning);
  planning = undefined;
  showPlan({ message: validity.valid ? 'Planning…' : 'Type a number from 1 to 1024 to see the space that it needs.' });
  if (validity.valid) {
    const own = (planning = setTimeout(async () => {
      const answer = await json(`${route()}/plan`, { query: { shards } }).catch(({ message }) => ({ message, isError: true }));
      if (own === planning) {
        showPlan(answer);
      }
    }, TYPING));
  }
}

form.elements.shards.addEventListener('input', plan);
byId('reshard-close').addEventListener('click', () => form.parentElement.close());

async function send(button, wish) {
  button.disabled = true;
  try {
    const { message, obstacles } = await json(route(), { method: 'PUT', query: { ...wish, timeout: '15s' }, patience: 60_000 });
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
