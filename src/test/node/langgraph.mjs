// Uses LangGraph's checkpointers and store. It writes through one node and reads through another:
//
//   node langgraph.mjs PORT OTHER_PORT
//
// Prints only DONE. The library logs some errors instead of throwing them.

import assert from 'node:assert/strict';
import { Command, emptyCheckpoint, interrupt, MessagesAnnotation, START, StateGraph } from '@langchain/langgraph';
import { RedisSaver } from '@langchain/langgraph-checkpoint-redis';
import { ShallowRedisSaver } from '@langchain/langgraph-checkpoint-redis/shallow';
import { RedisStore } from '@langchain/langgraph-checkpoint-redis/store';
import { DIMENSIONS, WordCounts } from './embeddings.mjs';

const urls = process.argv.slice(2).map((port) => `redis://127.0.0.1:${port}`);
const ttl = { defaultTTL: 60, refreshOnRead: true };

function agent(checkpointer) {
  return new StateGraph(MessagesAnnotation)
    .addNode('draft', () => ({ messages: [{ role: 'assistant', content: 'a draft' }] }))
    .addNode('approve', () => ({ messages: [interrupt('send it?')] }))
    .addEdge(START, 'draft')
    .addEdge('draft', 'approve')
    .compile({ checkpointer });
}

async function steps(checkpoints) {
  const found = [];
  for await (const { metadata } of checkpoints) found.push(metadata.step);
  return found.sort((a, b) => a - b);
}

async function resumeOnAnotherNode() {
  const [saver, other] = await Promise.all(urls.map((url) => RedisSaver.fromUrl(url, ttl)));
  const config = { configurable: { thread_id: 'thread-1' } };
  const paused = await agent(saver).invoke({ messages: ['write to Zoë'] }, config);
  assert.equal(paused.__interrupt__[0].value, 'send it?');
  const { messages } = await agent(other).invoke(new Command({ resume: 'yes' }), config);
  assert.deepEqual(messages.map((message) => message.content), ['write to Zoë', 'a draft', 'yes']);

  assert.deepEqual(await steps(agent(saver).getStateHistory(config)), [-1, 0, 1, 2]);
  assert.deepEqual(await steps(saver.list(undefined, { filter: { source: 'loop', step: 2 } })), [2]);
  await other.deleteThread(config.configurable.thread_id);
  assert.deepEqual(await steps(saver.list(config)), []);
  await Promise.all([saver.end(), other.end()]);
}

// Without a graph, whose concurrent put and putWrites would race for this saver's only key.
async function keepOnlyTheLatest() {
  const [saver, other] = await Promise.all(urls.map((url) => ShallowRedisSaver.fromUrl(url)));
  const config = { configurable: { thread_id: 'thread-2', checkpoint_ns: 'inner' } };
  for (const step of [0, 1, 2]) {
    await saver.put(config, emptyCheckpoint(), { source: 'update', step, parents: {} }, {});
    assert.equal((await other.getTuple(config)).metadata.step, step);
    assert.deepEqual(await steps(other.list(undefined, { filter: { source: 'update' } })), [step]);
  }
  await Promise.all([saver.end(), other.end()]);
}

async function remember() {
  const index = { dims: DIMENSIONS, embed: new WordCounts(), distanceType: 'cosine', fields: ['text'] };
  const [store, other] = await Promise.all(urls.map((url) => RedisStore.fromConnString(url, { index, ttl })));
  const keys = async (...search) => (await other.search(...search)).map((item) => item.key);
  const user = ['memories', '1e5f0042-0042-4e10-9000-00000000a001'];

  await store.put(user, 'food', { text: 'likes cold soup', kind: 'taste' });
  await store.put(user, 'food', { text: 'likes hot pizza', kind: 'taste' });
  await store.put(user, 'drink', { text: 'likes hot tea', kind: 'taste' });
  await store.put(user, 'home', { text: 'lives in Oslo', kind: 'fact' });
  await store.put(['recipes', '123'], 'pizza', { text: 'hot pizza' });
  assert.equal((await other.get(user, 'food')).value.text, 'likes hot pizza');
  assert.equal(await other.get(user, 'pizza'), null);
  assert.deepEqual(await keys(user), ['home', 'drink', 'food']);
  assert.deepEqual(await keys(['memories'], { offset: 1, limit: 1 }), ['drink']);
  assert.deepEqual(await keys(user, { filter: { kind: 'fact' } }), ['home']);
  assert.deepEqual(await keys(user, { query: 'hot pizza', limit: 2 }), ['food', 'drink']);
  assert.deepEqual(await keys([], { query: 'hot pizza', similarityThreshold: 0.99 }), ['pizza']);
  assert.deepEqual(await other.listNamespaces(), [user, ['recipes', '123']]);

  for (const key of ['a', '007', 'zoë@example.org', 'two words, {x|y}*', 'dir/file-1.txt', '東京']) {
    await store.put(user, key, { key });
    assert.deepEqual((await other.get(user, key))?.value, { key });
    await other.delete(user, key);
    assert.equal(await store.get(user, key), null);
  }
  const { totalDocuments, vectorDocuments, indexInfo } = await other.getStatistics();
  assert.deepEqual([totalDocuments, vectorDocuments, indexInfo.numDocs], [4, 4, 4]);
  await Promise.all([store.close(), other.close()]);
}

await resumeOnAnotherNode();
await keepOnlyTheLatest();
await remember();
console.log('DONE');
