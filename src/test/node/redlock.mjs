// Takes locks with redlock, on one resource and on two at once:
//
//   node redlock.mjs PORT...
//
// Prints WORKING after the first locks, and goes on until some time after its input has ended.
// Ends with an error if a lock is held twice, or if an update under a lock is lost.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import Redlock from 'redlock';

const LOCKS_BEFORE_AND_AFTER = Number(process.env.BEFORE_AND_AFTER ?? 60);
const BETWEEN_LOCKS_MILLIS = 100;
const ACCOUNTS = ['account:1', 'account:2', 'account:3'];
const CHOICES = [[0], [0, 1], [1], [1, 2], [2], [2, 0]].map((some) => some.map((i) => ACCOUNTS[i]));
// Longer than a test waits, so no lock ends by its TTL.
const TTL_MILLIS = 600_000;

const ports = process.argv.slice(2);
const held = new Set();
const updates = new Map(ACCOUNTS.map((account) => [account, 0]));
let locks = 0;
let running = true;

async function update(redis, account) {
  assert(!held.has(account), `${account} is locked twice`);
  held.add(account);
  await redis.set(account, Number(await redis.get(account)) + 1);
  updates.set(account, updates.get(account) + 1);
}

async function compete(redis, first) {
  const redlock = new Redlock([redis], { retryCount: -1, retryDelay: 100, retryJitter: 100 });
  redlock.on('clientError', (error) => {
    console.error(error);
    process.exit(1);
  });
  for (let turn = first; running; turn++) {
    const accounts = CHOICES[turn % CHOICES.length];
    const lock = await redlock.lock(accounts.map((account) => `locks:${account}`), TTL_MILLIS);
    for (const account of accounts) await update(redis, account);
    await lock.extend(TTL_MILLIS);
    accounts.forEach((account) => held.delete(account));
    await lock.unlock();
    locks++;
    await sleep(BETWEEN_LOCKS_MILLIS);
  }
}

async function awaitFurtherLocks() {
  const wanted = locks + LOCKS_BEFORE_AND_AFTER;
  while (locks < wanted) await sleep(10);
}

const clients = CHOICES.map((_, i) => new Redis(Number(ports[i % ports.length]), '127.0.0.1'));
const competitors = clients.map(compete);
await awaitFurtherLocks();
console.log('WORKING');
await once(process.stdin.resume(), 'end');
await awaitFurtherLocks();
running = false;
await Promise.all(competitors);

assert.deepEqual((await clients[0].mget(ACCOUNTS)).map(Number), [...updates.values()]);
assert.equal(await clients[0].exists(ACCOUNTS.map((account) => `locks:${account}`)), 0);
clients.forEach((redis) => redis.disconnect());
console.log(`${locks} locks, none held twice`);
