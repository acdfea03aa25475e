// Operators' commands. The page asks for confirmation, and shows the response.

import { json } from './api.js';
import { confirmed } from './dialog.js';
import { byId, element, list, say } from './dom.js';
import { encode } from './names.js';

const showObstacles = list(byId('obstacles'), () => {
  const root = element('li');
  return { root, update: (text) => say(root, text) };
});

export const lead = (shard, node) =>
  submit({
    title: `Let ${node} lead shard ${shard}?`,
    text: 'The change takes a moment, in which requests to this shard wait.',
    action: 'Transfer',
    method: 'POST',
    path: `cluster/shards/${shard}/leader?node=${encode(node)}`,
  });

export const promote = (node) =>
  submit({
    title: `Make ${node} the primary?`,
    text: 'Sentinel clients reconnect to it. If leaders gather at the primary, they move too.',
    action: 'Make primary',
    method: 'POST',
    path: `cluster/primary?node=${encode(node)}`,
  });

export const stop = (node) =>
  submit({
    title: `Stop ${node}?`,
    text:
      'Other nodes lead its shards first. Then its process ends. It keeps its place in the ' +
      'cluster, and has to be started again on its machine.',
    action: 'Stop',
    method: 'POST',
    path: `cluster/nodes/${encode(node)}/stop`,
  });

export const drain = (node) =>
  submit({
    title: `Drain ${node}?`,
    text: 'Its replicas move to other nodes, if these have free capacity. It continues serving clients. You can cancel the drain.',
    action: 'Drain',
    method: 'POST',
    path: `cluster/nodes/${encode(node)}/drain?timeout=15s`,
  });

export const undrain = (node) =>
  submit({
    title: `End the drain of ${node}?`,
    text: 'It keeps the replicas that it still has, and may get others.',
    action: 'End the drain',
    method: 'DELETE',
    path: `cluster/nodes/${encode(node)}/drain?timeout=15s`,
  });

export const remove = (node) =>
  submit({
    title: `Remove ${node} from the cluster?`,
    text: 'Its replicas move to other nodes, if these have free capacity. Then its process ends for good.',
    action: 'Remove',
    mustType: node,
    method: 'DELETE',
    path: `cluster/nodes/${encode(node)}`,
    insist: `memdi remove ${node} --gone`,
  });

export const freeze = (keyspace) =>
  submit({
    title: `Freeze ${keyspace}?`,
    text: 'It refuses all reads and writes of clients, until you thaw it. Backups still work.',
    action: 'Freeze',
    mustType: keyspace,
    method: 'PUT',
    path: `cluster/keyspaces/${encode(keyspace)}/freeze?timeout=15s`,
  });

export const thaw = (keyspace) =>
  submit({
    title: `Thaw ${keyspace}?`,
    text: 'It serves its clients again. A backup from the freeze lacks their new writes.',
    action: 'Thaw',
    method: 'DELETE',
    path: `cluster/keyspaces/${encode(keyspace)}/freeze?timeout=15s`,
  });

export const cancelResharding = (keyspace) =>
  submit({
    title: `Cancel the resharding of ${keyspace}?`,
    text: 'The copy is deleted. The keyspace keeps its shards, and no longer grows by itself.',
    action: 'End the resharding',
    method: 'DELETE',
    path: `cluster/keyspaces/${encode(keyspace)}/resharding?timeout=15s`,
  });

byId('erase').addEventListener('click', () =>
  submit({
    title: 'Erase deleted data?',
    text: 'All nodes write their files again, without deleted and overwritten values. Clients continue meanwhile.',
    action: 'Erase',
    method: 'POST',
    path: 'cluster/erasure',
    follow: followErasure,
  }));

async function followErasure() {
  const texts = { running: 'The nodes erase deleted data.', done: 'The deleted data is erased.' };
  for (let state = 'running', nodes; state === 'running'; ) {
    await new Promise((done) => setTimeout(done, 1000));
    ({ state, nodes } = await json('cluster/erasure'));
    if (state !== 'running' || !byId('answer').hidden) {
      report(texts[state] ?? 'Not all is erased: repeat it.', nodes);
    }
  }
}

async function submit({ method, path, insist, follow, ...question }) {
  if (!(await confirmed(question))) {
    return;
  }
  report('…');
  try {
    const { message, obstacles } = await json(path, { method, patience: 60_000 });
    report(`${message}.`, obstacles);
    await follow?.();
  } catch ({ message, fields }) {
    // declaring a node gone is too dangerous for a click
    const text = message.replace('repeat the request with gone=true', `use the command ${insist}`);
    report(fields?.outcome === 'refused' ? `Not done: ${text}` : `It may have been done: ${text}`);
  }
}

/** Makes one line of the obstacles that differ only in their shard. */
export const merged = (obstacles) =>
  Array.from(Map.groupBy(obstacles, (text) => text.replace(/^shard \d+ keeps its replica /, '')), ([rest, all]) =>
    all.length > 1 ? `several shards keep their replicas ${rest}` : all[0]);

export function report(text, obstacles = []) {
  byId('answer').hidden = false;
  say(byId('answer-text'), text);
  showObstacles(merged(obstacles), (obstacle) => obstacle);
}

byId('answer-close').addEventListener('click', () => {
  byId('answer').hidden = true;
});
