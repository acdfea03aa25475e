// Storage engines: a row for each node, and one for each keyspace on it.

import { byId, element, list, say } from './dom.js';
import { bytes } from './units.js';

const SIZES = { disk: '', memory: '', free: 'roomy', reserve: 'roomy' };

const showRows = list(byId('engine-rows'), ({ node }) => {
  const what = element('td');
  const cells = Object.values(SIZES).map((size) => element('td', { class: `number ${size}` }));
  return {
    root: element('tr', {}, element('th', { scope: 'row' }, node), what, ...cells),
    update(row) {
      say(what, row.keyspace ? `${row.keyspace} (${row.engine})` : 'all');
      Object.keys(SIZES).forEach((key, i) => say(cells[i], key in row ? bytes(row[key]) : ''));
    },
  };
});

export function showEngines(engines = []) {
  byId('engines').hidden = engines.length === 0;
  showRows(
    engines.flatMap((all) => [all, ...all.keyspaces.map((one) => ({ ...one, node: all.node }))]),
    ({ node, keyspace = '' }) => `${node}/${keyspace}`,
  );
}
