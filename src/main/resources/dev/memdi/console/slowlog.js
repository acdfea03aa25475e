// The slow log of the node that served this page. Each node logs the commands of its own clients.

import { json } from './api.js';
import { byId, element, list, row, say } from './dom.js';
import { format, readable, replyTo } from './resp.js';
import { rights } from './rights.js';
import { millis } from './units.js';

const ENTRIES = '200';
const CLOCK = { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' };

const [showRows, showWaits] = ['slow-rows', 'waited-rows'].map((id) =>
  list(byId(id), () => row('', 'number', 'words', 'roomy')),
);

/** As it can be typed at the prompt. */
const quoted = (text) => (/^[!#-&(-~]+$/.test(text) ? text : format({ kind: '$', text }));

function rowOf([id, second, micros, words, address, name]) {
  const time = new Date(second * 1000).toLocaleString('en', { month: 'short', day: 'numeric', ...CLOCK });
  const duration = micros < 1000 ? `${micros} µs` : millis(micros / 1000);
  return { id, texts: [time, duration, words.map(quoted).join(' '), `${readable(name)} ${address}`] };
}

export async function openSlowLog() {
  byId('slow').setAttribute('aria-busy', 'true');
  try {
    const read = (log) => replyTo(rights.keyspaces[0]?.keyspace, ['SLOWLOG', log, ENTRIES]);
    const [{ node: own }, entries, waits] = await Promise.all([
      json('status'),
      read('GET'),
      read('WAITING').catch(() => []), // a user's rules may name only GET
    ]);
    say(byId('slow-title'), `Slow log of ${own}`);
    showRows(entries.map(rowOf), ({ id }) => id);
    showWaits(waits.map(rowOf), ({ id }) => id);
    const limit = 'CONFIG GET slowlog-log-slower-than shows the limit in microseconds.';
    say(byId('slow-news'), entries.length ? '' : `No command was slow. ${limit}`);
    const others = (await json('cluster')).nodes.filter(({ node, http }) => node !== own && http);
    byId('slow-others').replaceChildren(
      'Each node logs the Redis commands of its own clients.',
      ...others.flatMap(({ node, http }, i) => [
        i ? ', ' : ' Other nodes: ',
        element('a', { href: `${location.protocol}//${http}/console#slow` }, node),
      ]),
    );
  } catch ({ message }) {
    say(byId('slow-news'), `The slow log can't be read: ${message}.`);
  }
  byId('slow').removeAttribute('aria-busy');
}

byId('slow-refresh').addEventListener('click', openSlowLog);
