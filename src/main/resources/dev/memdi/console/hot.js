// The hot keys and the heavy clients of the cluster. The nodes sample only while this page asks.

import { repeat } from './api.js';
import { byId, list, row, say } from './dom.js';
import { readable, replyTo } from './resp.js';
import { rights } from './rights.js';
import { bytes, whole } from './units.js';

const PAUSE = 2000;

const showKeys = list(byId('hot-key-rows'), () => row('', '', 'number', 'number'));
const showClients = list(byId('hot-client-rows'), () => row('', 'roomy', 'roomy', 'roomy', 'number', 'number roomy', 'number'));

const keyRow = ([name, keyspace, database, rate]) => [readable(name), keyspace, database, whole(Number(rate))];

function clientRow([id, node, address, name, user, commands, received, sent]) {
  return [`${name} ${address}`.trim(), id, node, readable(user), whole(Number(commands)), bytes(Number(received)), bytes(Number(sent))];
}

function show(keys, clients, news) {
  const byPlace = ({ place }) => place;
  showKeys(keys.map((key, place) => ({ place, texts: keyRow(key) })), byPlace);
  showClients(clients.map((client, place) => ({ place, texts: clientRow(client) })), byPlace);
  say(byId('hot-news'), news);
}

let isMeasuring = false; // the first question only starts the sampling

async function refresh() {
  if (byId('hot').hidden || document.hidden) {
    isMeasuring = false;
    show([], [], 'Measuring…');
    return;
  }
  try {
    const [keys, clients] = await replyTo(rights.keyspaces[0]?.keyspace, ['MEMDI', 'TOP']);
    const idle = isMeasuring ? 'No key that you may read is among the busiest now.' : 'Measuring…';
    show(keys, clients, keys.length ? '' : idle);
    isMeasuring = true;
  } catch ({ message }) {
    show([], [], `The hot keys can't be read: ${message}.`);
  }
}

export const startHotKeys = () => repeat(PAUSE, refresh);
