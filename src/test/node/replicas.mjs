// Reads from replicas for ClientLibrariesIT: node replicas.mjs SENTINEL_PORT...
// For each line of input, it prints what ioredis and node-redis read for that key.

import { createInterface } from 'node:readline';
import { Redis } from 'ioredis';
import { createSentinel } from 'redis';

const sentinels = process.argv.slice(2).map((port) => ({ host: '127.0.0.1', port: Number(port) }));
const ioredis = new Redis({ name: 'mymaster', sentinels, role: 'slave', connectionName: 'ioredis' });
const nodeRedis = createSentinel({
  name: 'mymaster',
  sentinelRootNodes: sentinels,
  replicaPoolSize: 1,
  nodeClientOptions: { name: 'node-redis' },
});
for (const client of [ioredis, nodeRedis]) {
  client.on('error', (error) => console.error(`${error}`));
}
await nodeRedis.connect();

for await (const key of createInterface({ input: process.stdin })) {
  const failed = (error) => `failed: ${error}`;
  const reads = [ioredis, nodeRedis].map((client) => client.get(key).catch(failed));
  console.log((await Promise.all(reads)).join('\t'));
}
process.exit(0);
