// The load of the nodes since the page was opened, for at most ten minutes.

import { SPAN, chart } from './chart.js';
import { byId } from './dom.js';
import { bytes, millis, short } from './units.js';

const charts = [
  chart({ title: 'Requests/s', read: (load) => load.requestsPerSecond, write: short }),
  chart({ title: 'P99', read: (load) => load.latencyMillis?.p99 ?? undefined, write: millis }),
  chart({ title: 'Data', read: (load) => load.memory?.used, write: bytes, binary: true }),
];
byId('load').append(...charts.map(({ root }) => root));

let samples = [];

export function showLoad(nodes) {
  const now = Date.now();
  const loads = new Map(nodes.filter(({ load }) => load).map(({ node, load }) => [node, load]));
  samples = [...samples.filter(({ at }) => now - at <= SPAN), { at: now, loads }];
  charts.forEach((one) => one.update({ samples, nodes, now }));
}
