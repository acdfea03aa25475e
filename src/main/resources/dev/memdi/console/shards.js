// The replicas of each shard: a grid for each keyspace.

import { byId, element, list, say } from './dom.js';
import { lead } from './commands.js';
import { may } from './rights.js';
import { counted, short } from './units.js';

const show = list(byId('shards'), () => {
  const title = element('caption');
  const head = element('tr');
  const body = element('tbody');
  const showNumbers = list(head, (text) => {
    const root = element(text === '' ? 'td' : 'th', { scope: 'col' });
    return { root, update: () => say(root, text) };
  });
  const showRows = list(body, row);
  return {
    root: element(
      'div',
      { class: 'card grid', tabindex: 0, role: 'region', 'aria-label': 'Replicas of shards' },
      element('table', {}, title, element('thead', {}, head), body),
    ),
    update({ keyspace, shards, nodes }) {
      const purpose =
        keyspace === '.referee' ? ' (internal: the sequencer of leaderless keyspaces)' : '';
      say(title, `${keyspace ?? 'a new keyspace'}, ${counted(shards.length, 'shard')}${purpose}`);
      showNumbers(['', ...shards.map(({ shard }) => shard)], (text) => text);
      showRows(
        nodes.map((node) => ({ ...node, shards })),
        ({ node }) => node,
      );
    },
  };
});

function row({ node }) {
  const root = element('tr');
  const showCells = list(root, (item) => (item.place ? cell() : heading(node)));
  return {
    root,
    update({ colour, reachable, shards }) {
      root.style.setProperty('--own', `var(--node-${colour})`);
      const places = shards.map((shard) => ({ shard, node, place: place(shard, node, reachable) }));
      showCells([{}, ...places], (item) => item.shard?.shard);
    },
  };
}

function heading(node) {
  return { root: element('th', { scope: 'row' }, node), update() {} };
}

/** Where the node could lead the shard, the cell is a button for that. */
function cell() {
  const root = element('td');
  let mark;
  let isButton;
  return {
    root,
    update({ shard, node, place: { kind, text, says } }) {
      const canLead = kind === 'replica' && may('operate');
      if (isButton !== canLead) {
        isButton = canLead;
        mark = canLead
          ? element('button', { type: 'button', click: () => lead(shard.shard, node) })
          : element('i', { role: 'img' });
        root.replaceChildren(mark);
      }
      mark.className = `cell ${kind}`;
      say(mark, text);
      const title = canLead ? `${says}: let it lead` : says;
      if (mark.title !== title) {
        mark.title = title;
        mark.setAttribute('aria-label', title);
      }
    },
  };
}

/** A node's role in a shard, as a class, a text of at most four characters, and a sentence. */
function place({ shard, leader, replicas }, node, reachable) {
  const own = replicas.find((replica) => replica.node === node);
  if (leader?.node === node) {
    return { kind: 'leader', text: '', says: `${node} leads shard ${shard}` };
  }
  if (!own) {
    return { kind: 'none', text: '', says: `${node} has no replica of shard ${shard}` };
  }
  if (!reachable) {
    const says = `${node} has a replica of shard ${shard}, but does not answer`;
    return { kind: 'silent', text: '?', says };
  }
  if (own.lag === null) {
    return { kind: 'replica', text: '', says: `${node} has a replica of shard ${shard}` };
  }
  const behind = own.lag ? `lacks ${counted(own.lag, 'change')}` : 'has all changes';
  return {
    kind: own.voter ? 'replica' : 'replica learner',
    text: short(own.lag),
    says: `${node} ${behind} of shard ${shard}${own.voter ? '' : ', and does not vote yet'}`,
  };
}

/** `nodes` have a colour. */
export function showShards(shards, nodes) {
  const keyspaces = Map.groupBy(shards, ({ keyspace }) => keyspace);
  show(
    [...keyspaces].map(([keyspace, own]) => ({ keyspace, shards: own, nodes })),
    ({ keyspace }) => keyspace,
  );
}
