// Updates items of LangGraph's store, and reads each update through another node:
//
//   node langgraph-updates.mjs PORT...
//
// Prints WORKING after the first updates, and goes on until some time after its input has ended.
// A put searches for the old item, deletes it, and writes a new key. It ignores a failed search.
// So each search that lags or fails leaves a duplicate, and the program ends with an error.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { RedisStore } from '@langchain/langgraph-checkpoint-redis/store';
import { createClient } from 'redis';
import { DIMENSIONS, WordCounts } from './embeddings.mjs';

const UPDATES_BEFORE_AND_AFTER = Number(process.env.BEFORE_AND_AFTER ?? 60);
const BETWEEN_UPDATES_MILLIS = 400;
const NAMESPACE = ['memories', 'user-1'];
const KEYS = ['food', 'drink', 'home', 'work', 'music', 'sport'];

const urls = process.argv.slice(2).map((port) => `redis://127.0.0.1:${port}`);
const index = { dims: DIMENSIONS, embed: new WordCounts() };
let updates = 0;
let running = true;

async function update(key) {
  const stores = await Promise.all(urls.map((url) => RedisStore.fromConnString(url, { index })));
  for (let turn = 0; running; turn++, updates++) {
    const value = { text: `${key} ${key} ${turn}` };
    await stores[turn % stores.length].put(NAMESPACE, key, value);
    const other = stores[(turn + 1) % stores.length];
    assert.deepEqual((await other.get(NAMESPACE, key))?.value, value);
    const [nearest] = await other.search(NAMESPACE, { query: value.text, limit: 1 });
    assert.deepEqual(nearest?.value, value);
    await sleep(BETWEEN_UPDATES_MILLIS);
  }
  await Promise.all(stores.map((store) => store.close()));
}

async function awaitFurtherUpdates() {
  const wanted = updates + UPDATES_BEFORE_AND_AFTER;
  while (updates < wanted) await sleep(10);
}

const writers = KEYS.map(update);
await awaitFurtherUpdates();
console.log('WORKING');
await once(process.stdin.resume(), 'end');
await awaitFurtherUpdates();
running = false;
await Promise.all(writers);

// KEYS also finds a duplicate that the index lacks.
const redis = await createClient({ url: urls[0] }).connect();
for (const name of ['store', 'store_vectors']) {
  const items = await redis.json.mGet(await redis.keys(`${name}:*`), '$.key');
  assert.deepEqual(items.flat().sort(), [...KEYS].sort());
  assert.equal((await redis.ft.search(name, '*')).total, KEYS.length);
}
await redis.close();
console.log(`${updates} updates, no duplicate`);
