// The load of the nodes in the last ten minutes: the node's history, and what the page has seen since.

import { json } from './api.js';
import { GAP, SPAN, chart } from './chart.js';
import { byId } from './dom.js';
import { bytes, millis, short } from './units.js';

const charts = [
  chart({ title: 'Requests/s', read: (load) => load.requestsPerSecond, write: short }),
  chart({ title: 'P99 latency', read: (load) => load.latencyMillis?.p99 ?? undefined, write: millis }),
  chart({ title: 'CPU cores', read: (load) => load.processors, write: (cores) => cores.toFixed(2), least: 0.1 }),
  chart({ title: 'Data', read: (load) => load.memory?.used, write: bytes, binary: true }),
];
byId('load').append(...charts.map(({ root }) => root));

const STEP = 4000; // about as far apart as the node's samples
let samples = [];

const sample = (at, loads) => ({ at, loads: new Map(loads.map((load) => [load.node, load])) });

export async function showLoad(nodes) {
  const last = samples.at(-1)?.at ?? 0;
  if (Date.now() - last > GAP) { // the page is new, or has slept
    const history = await json('cluster/history').catch(() => ({ samples: [] }));
    const missed = history.samples.map((old) => sample(Date.now() - old.ageMillis, old.nodes));
    samples.push(...missed.filter(({ at }) => at > last));
  }
  const now = Date.now();
  if (samples.at(-1)?.at - samples.at(-2)?.at < STEP) {
    samples.pop(); // it was only the end of the line
  }
  samples = [...samples.filter(({ at }) => now - at <= SPAN), sample(now, nodes.flatMap(({ load }) => load ?? []))];
  charts.forEach((one) => one.update({ samples, nodes, now }));
}
