// The table of nodes, with their state and load, and their memory accounts.

import { byId, element, list, say } from './dom.js';
import { drain, promote, remove, stop } from './commands.js';
import { may } from './rights.js';
import { bytes, millis, short, whole } from './units.js';

const NOTHING = '–';

const show = list(byId('nodes'), ({ node }) => {
  const name = element('span', { class: 'name' }, node);
  const note = element('small');
  const state = element('span', { class: 'state' });
  const role = element('small', { class: 'role' });
  const cells = {};
  const number = (key, size = '') =>
    (cells[key] = element('td', { class: `number ${size}` }));
  const root = element(
    'tr',
    {},
    element('th', { scope: 'row' }, element('i', { class: 'swatch' }), name, note, role),
    element('td', {}, state),
    number('requests'),
    number('p99', 'roomy'),
    number('cpu', 'roomy'),
    number('heap', 'roomy size'),
    number('data', 'size'),
    number('leads', 'roomy'),
    element('td', { class: 'commands' }, ...(may('operate') ? commands(node) : [])),
  );
  return {
    root,
    update({ colour, isOwn, isPrimary, zone, address, reachable, state: word, drain: drainState, load, leads, holdsData = true }) {
      root.style.setProperty('--own', `var(--node-${colour})`);
      root.className = reachable ? '' : 'away';
      say(note, isOwn ? 'this node' : address);
      note.classList.toggle('roomy', !isOwn);
      say(state, reachable ? (word === 'up' && drainState) || word : 'no answer');
      say(role, [isPrimary && 'primary', zone && `zone ${zone}`].filter(Boolean).join(', '));
      root.querySelector('.promote')?.toggleAttribute('disabled', isPrimary || !reachable);
      root.querySelector('.drain')?.toggleAttribute('disabled', Boolean(drainState) || !holdsData);
      say(cells.requests, load ? short(load.requestsPerSecond) : NOTHING);
      const p99 = load?.latencyMillis.p99;
      say(cells.p99, p99 ? millis(p99) : NOTHING);
      say(cells.cpu, load ? load.processors.toFixed(2) : NOTHING);
      fill(cells.data, holdsData ? load?.memory : undefined);
      if (!holdsData) {
        say(cells.data.firstChild, 'no data');
      }
      fill(cells.heap, load?.heap);
      say(cells.leads, leads);
    },
  };
});

const commands = (node) =>
  [
    ['Promote', 'promote', promote],
    ['Drain', 'drain', drain],
    ['Stop', 'stop', stop],
    ['Remove', 'remove', remove],
  ].map(([text, name, run]) =>
    element(
      'button',
      { type: 'button', class: name, 'aria-label': `${text} ${node}`, click: () => run(node) },
      text,
    ),
  );

/** Says how much is used and, where there is space, of how much. */
function fill(cell, { used, limit } = {}) {
  if (!cell.firstChild) {
    cell.append(element('span'), ' ', element('span', { class: 'roomy' }));
  }
  say(cell.firstChild, used === undefined ? NOTHING : bytes(used));
  say(cell.lastChild, limit ? `of ${bytes(limit)}` : '');
}

/** `load` is missing for a node that did not answer. */
export const showNodes = (nodes) => show(nodes, ({ node }) => node);

export const showAccounts = list(byId('accounts'), () => {
  const root = byId('account').content.firstElementChild.cloneNode(true);
  const set = (cells, ...texts) => root.querySelectorAll(cells).forEach((cell, i) => say(cell, texts[i] ?? NOTHING));
  const update = ({ node, data, children }) => {
    const sum = (key) => children.reduce((total, child) => total + child[key], 0);
    set('summary b', node, bytes(data.used), bytes(sum('used')), whole(sum('waits')), whole(sum('refusals')));
    set('[data-use=data] td', bytes(data.used), bytes(data.limit));
    children.forEach(({ child, used, limit, waits, refusals }) =>
      set(`[data-use=${child}] td`, bytes(used), bytes(limit), whole(waits), whole(refusals)));
  };
  return { root, update };
});
