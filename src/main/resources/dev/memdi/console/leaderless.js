// Leaderless keyspaces, with their size on this node.

import { byId, element, list, say } from './dom.js';
import { bytes, whole } from './units.js';

const showRows = list(byId('leaderless-rows'), ({ keyspace }) => {
  const keys = element('td', { class: 'number' });
  const data = element('td', { class: 'number' });
  return {
    root: element('tr', {}, element('th', { scope: 'row' }, keyspace), keys, data),
    update(size) {
      say(keys, whole(size.keys));
      say(data, bytes(size.bytes));
    },
  };
});

export function showLeaderless(keyspaces) {
  const own = keyspaces.filter(({ mode }) => mode === 'leaderless');
  byId('leaderless').hidden = own.length === 0;
  showRows(own, ({ keyspace }) => keyspace);
}
