// What people's programs do, by the client libraries of npm, against nodes of memdi:
//
//   node clients.mjs ioredis|node-redis plain|cluster PORT...
//
// With MEMDI_USER and MEMDI_SECRET in the environment, it signs in and uses TLS. Node.js itself reads
// the CA from the file NODE_EXTRA_CA_CERTS.
//
// Prints READY when it is connected, goes on until it is told STOP, and prints how much was done.
// Ends with an error if anything is not as it should be.

import assert from 'node:assert/strict';
import readline from 'node:readline';
import { Cluster, Redis } from 'ioredis';
import { createClient, createCluster } from 'redis';

const [library, mode, ...ports] = process.argv.slice(2);

const { MEMDI_USER: username, MEMDI_SECRET: password } = process.env;
const user = username ? { username, password } : {};
const scheme = username ? 'rediss' : 'redis';
const ioredisOptions = username ? { ...user, tls: {} } : {};

const connect = {
  'ioredis plain': async () => {
    const client = new Redis(Number(ports[0]), '127.0.0.1', ioredisOptions);
    await client.ping();
    return {
      client,
      increment: (key) => client.incr(key),
      transaction: async (key) => {
        const replies = await client.multi().set(key, '1').incr(key).get(key).exec();
        return replies.map(([error, reply]) => assert.equal(error, null) ?? reply);
      },
      close: () => client.disconnect(),
    };
  },
  'ioredis cluster': async () => {
    const client = new Cluster(
      ports.map((port) => ({ host: '127.0.0.1', port: Number(port) })),
      { redisOptions: ioredisOptions },
    );
    await client.set('ping', 'pong');
    return {
      client,
      increment: (key) => client.incr(key),
      transaction: async (key) => {
        const replies = await client.multi().set(key, '1').incr(key).get(key).exec();
        return replies.map(([error, reply]) => assert.equal(error, null) ?? reply);
      },
      close: () => client.disconnect(),
    };
  },
  'node-redis plain': async () => {
    const client = createClient({ url: `${scheme}://127.0.0.1:${ports[0]}`, ...user });
    client.on('error', (error) => console.error(error));
    await client.connect();
    return {
      client,
      increment: (key) => client.incr(key),
      transaction: (key) => client.multi().set(key, '1').incr(key).get(key).exec(),
      close: () => client.destroy(),
    };
  },
  'node-redis cluster': async () => {
    const client = createCluster({
      rootNodes: ports.map((port) => ({ url: `${scheme}://127.0.0.1:${port}` })),
      defaults: username ? { ...user, socket: { tls: true } } : {}, // for nodes that it finds
    });
    client.on('error', (error) => console.error(error));
    await client.connect();
    return {
      client,
      increment: (key) => client.incr(key),
      transaction: async (key) => {
        for (;;) {
          try {
            return await client.multi().set(key, '1').incr(key).get(key).exec();
          } catch (error) {
            // it follows with commands, not with transactions: these are for programs to repeat
            assert.match(error.message, /^MOVED /);
            await client.get(key);
          }
        }
      },
      close: () => client.destroy(),
    };
  },
};

const { client, increment, transaction, close } = await connect[`${library} ${mode}`]();
console.log('READY');

let stopped = false;
readline.createInterface({ input: process.stdin }).on('line', () => {
  stopped = true;
});

let done = 0;
let quiet = 0; // rounds that began after STOP, when leaders no longer change
const counters = new Map();
const bytes = Buffer.from([0, 13, 10, 255]).toString('latin1');
while (quiet < 20) {
  const isQuiet = stopped;
  const key = `${library}-${mode}-${done % 50}`;
  const value = `${done} ${bytes} ü`;
  assert.equal(await client.set(key, value), 'OK');
  assert.equal(await client.get(key), value);
  assert.deepEqual(await transaction(`{${key}}t`), ['OK', 2, '2']);
  const counts = await Promise.all(Array.from({ length: 10 }, () => increment(`{${key}}n`)));
  const first = counters.get(key) ?? Math.min(...counts);
  counters.set(key, first + 10);
  // While a leader changes, a node may redirect some of these commands and serve the later ones.
  // The client repeats the redirected ones, so each counts once, but they come last.
  const inOrder = mode === 'plain' || isQuiet;
  assert.deepEqual(
    inOrder ? counts : [...counts].sort((a, b) => a - b),
    Array.from({ length: 10 }, (_, i) => first + i),
  );
  assert.equal(await client.del(`{${key}}t`), 1);
  assert.equal(await client.get(`{${key}}t`), null);
  done++;
  quiet += isQuiet ? 1 : 0;
}
console.log(`DONE ${done}`);
close();
process.exit(0);
