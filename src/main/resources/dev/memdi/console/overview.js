// Asks every two seconds how the cluster is, and says so in one sentence.

import { json, repeat } from './api.js';
import { byId, element, list, say } from './dom.js';
import { showEngines } from './engines.js';
import { showKeyspaces } from './keyspaces.js';
import { showLoad } from './load.js';
import { showLosses, showMoves } from './moves.js';
import { showAccounts, showNodes } from './nodes.js';
import { showDrains, showOperations } from './operations.js';
import { showReshardings } from './resharding.js';
import { may } from './rights.js';
import { showShards } from './shards.js';

const PAUSE = 2000;
const LONG_PAUSE = 30_000;
const COLOURS = 8; // of nodes, in console.css

const showProblems = list(byId('problems'), () => {
  const root = element('li');
  return { root, update: (problem) => say(root, problem) };
});

let nodes = []; // as of the last answer
let own = '';
let placement = { nodes: [] };

export function startOverview() {
  repeat(PAUSE, () => refresh().catch(showSilence));
  repeat(PAUSE, () => json('cluster/reshardings').then(({ keyspaces }) => showReshardings(keyspaces), () => {}));
  repeat(PAUSE, () => json('cluster/memory').then((all) => showAccounts(all.nodes, ({ node }) => node), () => {}));
  // without its catalog, the cluster takes long to refuse these
  repeat(PAUSE, () => json('cluster/moves').then(({ moves }) => showMoves(moves), () => {}));
  repeat(PAUSE, () => json('cluster/placement').then((found) => showDrains((placement = found)), () => {}));
  if (may('operate')) {
    repeat(PAUSE, () => json('cluster/operations').then((all) => showOperations(all.operations), () => {}));
  }
  repeat(LONG_PAUSE, () => json('cluster/losses').then((all) => showLosses(all.nodes), () => {}));
}

async function refresh() {
  const [health, cluster, load, { keyspaces }, node] = await Promise.all([
    json('cluster/health'),
    json('cluster'),
    json('cluster/load').catch(() => ({ nodes: [] })),
    json('cluster/keyspaces'),
    own ? undefined : json('status'),
  ]);
  if (node) {
    own = node.node;
    say(byId('whereabouts'), `${own}, version ${node.version}`);
  }
  const serving = cluster.shards.filter((shard) => serves(shard, keyspaces));
  nodes = withAbsent(cluster.nodes, health.silentNodes).map((member, i) => ({
    ...member,
    // the membership notices a crash only after many seconds
    reachable: member.reachable && !health.silentNodes.includes(member.node),
    drain: drainOf(placement.nodes.find(({ node: name }) => name === member.node)),
    zone: placement.nodes.find(({ node: name }) => name === member.node)?.zone,
    colour: i % COLOURS,
    isOwn: member.node === own,
    isPrimary: member.node === cluster.primary,
    load: load.nodes.find(({ node: name }) => name === member.node),
    leads: serving.filter(({ leader }) => leader?.node === member.node).length,
  }));
  showHealth(health, [...(health.warnings ?? []), ...(cluster.warnings ?? [])]);
  showNodes(nodes);
  showShards(serving, nodes);
  const sizes = new Map(load.nodes.flatMap(({ leads }) => leads.map((size) => [size.shard, size])));
  showKeyspaces(keyspaces, serving.map(({ shard, keyspace }) => ({ keyspace, ...sizes.get(shard) })));
  showEngines(health.engines);
  await showLoad(nodes);
  byId('cluster').removeAttribute('aria-busy');
}

/** The membership drops a node that was stopped, and a dead one once another node joins. */
function withAbsent(members, silent) {
  const down = placement.nodes.filter(({ state }) => state === 'down').map(({ node }) => node);
  const absent = [...new Set([...silent, ...down])].filter((name) => !members.some(({ node }) => node === name));
  return [...members, ...absent.map((node) => ({ node, address: '' }))].sort((a, b) => (a.node > b.node) - (a.node < b.node));
}

/** Around a resharding, further shards hold a second copy of a keyspace. */
function serves({ shard, keyspace }, keyspaces) {
  const own = keyspaces.find((one) => one.keyspace === keyspace);
  return !own || (shard >= own.firstShard && shard < own.firstShard + own.shards);
}

const drainOf = ({ state, drained } = {}) => state === 'draining' && (drained ? 'drained' : state);

function showHealth({ well, summary, problems }, warnings) {
  mood(well ? 'well' : 'ill', summary);
  // the sentence has said a single problem already
  const more = [...(problems.length > 1 ? problems : []), ...warnings];
  showProblems(more, (problem) => problem);
  byId('problems').hidden = more.length === 0;
  byId('contact').hidden = true;
}

function mood(name, sentence) {
  byId('health').className = `health ${name}`;
  say(byId('sentence'), sentence);
  document.title = name === 'well' ? 'memdi' : `(!) ${sentence}`;
}

/** Keeps the last known state on the page, greyed out, while the page retries. */
function showSilence({ status, message }) {
  const others = nodes.filter(({ node, http, reachable }) => node !== own && http && reachable);
  mood('silent', status === 0 ? `${own || 'This node'} does not answer.` : `No news: ${message}.`);
  byId('problems').hidden = true;
  byId('cluster').setAttribute('aria-busy', 'true');
  const contact = byId('contact');
  if (contact.hidden) {
    contact.replaceChildren(
      'Trying again every two seconds.',
      ...(others.length ? [' Other nodes have this console too: '] : []),
      ...others.flatMap(({ node, http }, i) => [
        i ? ', ' : '',
        element('a', { href: `${location.protocol}//${http}/console` }, node),
      ]),
    );
    contact.hidden = false;
  }
}
