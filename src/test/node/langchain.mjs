// Uses LangChain's vector stores. It writes through one node and reads through another:
//
//   node langchain.mjs PORT OTHER_PORT

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { FluentRedisVectorStore, Geo, Num, RedisVectorStore, Tag, Text } from '@langchain/redis';
import { WordCounts } from './embeddings.mjs';

// LangChain depends on node-redis 4, which reads FT.INFO by position.
const { createClient } = createRequire(createRequire(import.meta.url).resolve('@langchain/redis'))('redis');

const PRODUCTS = [
  ['red trail shoes', { kinds: ['foot-wear'], price: 90, note: 'made for running', shop: '8.68,50.11' }],
  ['red rain coat', { kinds: ['outer wear'], price: 150, note: 'keeps walkers dry', shop: '8.27,50' }],
  ['green tea', { kinds: ['food', 'gift'], price: 4.5, note: 'dry leaves', shop: '13.4,52.52' }],
].map(([pageContent, metadata]) => ({ pageContent, metadata }));
const [SHOES, COAT, TEA] = PRODUCTS.map((product) => product.pageContent);

const embeddings = new WordCounts();
const query = await embeddings.embedQuery('red shoes');
const clients = await Promise.all(
  process.argv.slice(2).map((port) => createClient({ url: `redis://127.0.0.1:${port}` }).connect()),
);
const open = (Store, config) => clients.map((redisClient) => new Store(embeddings, { redisClient, ...config }));
const texts = (results) => results.map(([document]) => document.pageContent);

// The store numbers its keys by num_docs, so a count that lags overwrites a document.
async function addInTurns() {
  const stores = open(RedisVectorStore, { indexName: 'notes' });
  for (let i = 0; i < 20; i++) {
    await stores[i % stores.length].addDocuments([{ pageContent: `note ${i}`, metadata: { i } }]);
  }
  assert.equal((await clients[0].keys('doc:notes:*')).length, 20);
  const [nearest] = await stores[0].asRetriever(1).invoke('note 19');
  assert.deepEqual(nearest.metadata, { i: 19 });
  await stores[0].delete({ deleteAll: true });
  assert.deepEqual(await clients[1].keys('doc:notes:*'), []);
  assert.equal(await stores[1].checkIndexExists(), false);
}

async function filterByMetadata() {
  const customSchema = { kinds: { type: 'TAG' }, price: { type: 'NUMERIC', SORTABLE: true } };
  const [store, other] = open(RedisVectorStore, { indexName: 'products', customSchema });
  await store.addDocuments(PRODUCTS);
  const all = await other.similaritySearchVectorWithScore(query, 5);
  assert.deepEqual(texts(all), [SHOES, COAT, TEA]);
  assert.deepEqual(all.map(([, distance]) => distance.toFixed(4)), ['0.1835', '0.5918', '1.0000']);
  assert.deepEqual(texts(await other.similaritySearchVectorWithScore(query, 5, ['walkers', 'none'])), [COAT]);

  const find = async (filter) => texts(await other.similaritySearchVectorWithScoreAndMetadata(query, 5, filter));
  assert.deepEqual(await find({ kinds: 'outer wear', price: { min: 100, max: 1000 } }), [COAT]);
  assert.deepEqual(await find({ kinds: ['foot-wear', 'gift'] }), [SHOES, TEA]);
  await store.delete({ ids: ['0'] });
  assert.deepEqual(await find({}), [COAT, TEA]);
}

async function filterByExpressions() {
  const types = { kinds: 'tag', price: 'numeric', note: 'text', shop: 'geo' };
  const customSchema = Object.entries(types).map(([name, type]) => ({ name, type }));
  const [store, other] = open(FluentRedisVectorStore, { indexName: 'fluent', customSchema, ttl: 3600 });
  await store.addDocuments(PRODUCTS);
  for (const [filter, ...expected] of [
    [Tag('kinds').eq(['foot-wear', 'gift']).and(Num('price').between(50, 100)), SHOES],
    [Tag('kinds').eq('food').or(Num('price').gt(90)), COAT, TEA],
    [Tag('kinds').ne('outer wear'), SHOES, TEA],
    [Text('note').match('runs'), SHOES],
    [Text('note').eq('dry leaves'), TEA],
    [Text('note').wildcard('walk*'), COAT],
    [Geo('shop').within(8.5, 50, 50, 'km'), SHOES, COAT],
  ]) {
    const found = texts(await other.similaritySearchVectorWithScore(query, 5, filter));
    assert.deepEqual(found, expected, `${filter} found ${found}`);
  }
}

await addInTurns();
await filterByMetadata();
await filterByExpressions();
await Promise.all(clients.map((client) => client.quit()));
console.log('DONE');
