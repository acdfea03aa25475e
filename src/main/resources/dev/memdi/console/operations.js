// Operations on the cluster: the drains that run, and the record of `memdi operations`.

import { merged, undrain } from './commands.js';
import { byId, element, list, row, say } from './dom.js';
import { may } from './rights.js';
import { counted, time } from './units.js';

const FIRST = 8; // rows, until the user asks for all

const showRunning = list(byId('drains'), ({ node }) => {
  const [text, progress, note] = [element('span'), element('progress', { 'aria-label': `Drain of ${node}` }), element('small')];
  const undo = element('button', { type: 'button', hidden: !may('operate'), click: () => undrain(node) });
  let most = 1; // replicas that the page has seen on the node
  return {
    root: element('li', {}, text, progress, note, undo),
    update({ holds, drained, obstacles }) {
      most = Math.max(most, holds);
      progress.value = drained ? 1 : (most - holds) / (most + 1); // the catalog's replica is last
      say(text, `${node} is ${drained ? 'drained' : 'draining'}`);
      const left = holds ? `${counted(holds, 'replica')} left` : 'it may still have a replica of the catalog, or of leaderless partitions';
      say(note, drained ? 'It has no replicas, and gets none.' : [left, ...merged(obstacles)].join(' · '));
      say(undo, drained ? 'Use it again' : 'Cancel the drain');
    },
  };
});

export function showDrains({ nodes, balancer }) {
  const draining = nodes.filter(({ state }) => state === 'draining');
  showRunning(draining.map((node) => ({ ...node, obstacles: balancer?.obstacles ?? [] })), ({ node }) => node);
}

const showRows = list(byId('operation-rows'), ({ action }) => row('', action === 'crash' || action === 'down' ? 'error' : '', '', 'roomy', 'roomy'));
let known = [];
let limit = FIRST;

export function showOperations(operations) {
  known = operations;
  byId('operations').hidden = operations.length === 0;
  byId('all-operations').hidden = operations.length <= limit;
  // by time, since a crash can be recorded after later operations
  const newest = operations.toReversed().sort((one, other) => Date.parse(other.at) - Date.parse(one.at));
  const rows = newest.slice(0, limit).map(({ revision, at, action, target, user = '–', node }) =>
    ({ revision, action, texts: [time(at), action, target, user, node] }));
  showRows(rows, ({ revision }) => revision);
}

byId('all-operations').addEventListener('click', () => {
  limit = Infinity;
  showOperations(known);
});
