// Replicas that are moving to another node, and writes that were lost.

import { byId, element, list, say } from './dom.js';
import { label, nameOf } from './names.js';
import { bytes, counted } from './units.js';

const showRows = list(byId('moves'), () => {
  const text = element('span');
  const progress = element('progress', { max: 100 });
  const note = element('small');
  return {
    root: element('li', {}, text, progress, note),
    update({ shard, from, to, percent, bytesPerSecond, waitsFor }) {
      say(text, `Shard ${shard} moves from ${from.join(', ')} to ${to.join(', ')}`);
      progress.setAttribute('aria-label', text.textContent);
      if (percent === undefined) {
        progress.removeAttribute('value');
      } else {
        progress.value = percent;
      }
      const facts = [
        percent === undefined ? '' : `${percent} %`,
        bytesPerSecond ? `${bytes(bytesPerSecond)}/s` : '',
        waitsFor ? `waits for ${waitsFor}` : '',
      ];
      say(note, facts.filter(Boolean).join(', '));
    },
  };
});

export function showMoves(moves) {
  showRows(moves, ({ shard }) => shard);
}

const MOST = 20;

const showWrites = list(byId('losses'), () => {
  const key = element('b');
  const note = element('small');
  return {
    root: element('li', {}, key, note),
    update(write) {
      say(key, label(nameOf(write)));
      const time = new Date(write.removedAt).toLocaleString();
      say(note, `${write.state}, keyspace ${write.keyspace}, ${time}, on ${write.node}: ${write.why}`);
    },
  };
});

export function showLosses(nodes) {
  const writes = nodes.flatMap(({ node, writes: own }) => own.map((write) => ({ ...write, node })));
  const count = nodes.reduce((sum, { lost }) => sum + lost, 0);
  byId('lost').hidden = count === 0 && writes.length === 0;
  say(byId('lost-count'), counted(count, 'write'));
  showWrites(writes.slice(-MOST), (write) => `${write.node} ${write.shard} ${write.revision}`);
}
