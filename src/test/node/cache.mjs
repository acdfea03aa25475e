// Keeps keys in node-redis' client-side cache. For each line of input, it prints their values and
// the number of reads that went to the server.
import { createInterface } from 'node:readline';
import { BasicClientSideCache, createClient } from 'redis';

const [port, ...keys] = process.argv.slice(2);
const cache = new BasicClientSideCache();
const client = createClient({ url: `redis://127.0.0.1:${port}`, RESP: 3, clientSideCache: cache });
await client.connect();
for await (const _ of createInterface({ input: process.stdin })) {
  const values = await Promise.all(keys.map((key) => client.get(key)));
  console.log(`${[...new Set(values)].map(String)} ${cache.stats().missCount}`);
}
client.destroy();
