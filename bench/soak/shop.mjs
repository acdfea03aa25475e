// The applications of the soak test that use ioredis: transfers, a cache, and BullMQ's producer.
// With the argument "worker", it is BullMQ's worker.

import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';

const { HISTORY, HOSTS, BALANCER, CA, SECRET, SEED, PACKAGES } = process.env;
const require = createRequire(PACKAGES);
const { Queue, Worker } = require('bullmq');
const Redis = require('ioredis');

const accounts = Array.from({ length: Number(process.env.ACCOUNTS) }, (_, number) => `account:${number}`);
const PAGE_SECONDS = 30;
const tls = { ca: readFileSync(CA) };
const login = { username: 'shop', password: SECRET, tls };
const ways = {
  haproxy: { ...login, host: BALANCER },
  sentinel: {
    ...login,
    name: 'mymaster',
    sentinels: HOSTS.split(' ').map((host) => ({ host, port: 26379 })),
    enableTLSForSentinelMode: true,
    sentinelTLS: tls,
    socketTimeout: 7000,
    sentinelCommandTimeout: 1000,
    connectTimeout: 1000,
  },
};

const record = (stream, text) => appendFileSync(`${HISTORY}/${stream}`, `${Date.now() / 1000} ${text}\n`);
const report = (error) => record('errors', `ioredis: ${error.message.replaceAll('\n', ' ')}`);
const connect = (way, options) => new Redis({ ...ways[way], ...options }).on('error', report);

let stopping = false;
process.on('SIGTERM', () => { stopping = true; });

// Does step 1, 2, … with a pause between them. A step that fails is repeated, also after SIGTERM.
async function repeat(pauseMillis, step) {
  for (let number = 1; !stopping; number++) {
    while (!(await step(number).then(() => true, report))) await sleep(200);
    await sleep(pauseMillis);
  }
}

// A teller stores the number of its last transfer with that transfer. So it can repeat one whose outcome it does not
// know, and sees at once if an acknowledged one is missing. Both functions return the number that they found.
const TRANSFER = `
  local last = tonumber(redis.call('GET', KEYS[1]) or 0)
  if last == ARGV[1] - 1 then
    redis.call('SET', KEYS[1], ARGV[1])
    redis.call('DECRBY', KEYS[2], ARGV[2])
    redis.call('INCRBY', KEYS[3], ARGV[2])
  end
  return last`;

function byScript(way) {
  const redis = connect(way);
  redis.defineCommand('transfer', { numberOfKeys: 3, lua: TRANSFER });
  return (teller, number, source, target, amount) => redis.transfer(teller, source, target, number, amount);
}

// A WATCH ends with its connection, so this one must not send a transaction on the next connection.
function byMulti(way) {
  const redis = connect(way, { autoResendUnfulfilledCommands: false, enableOfflineQueue: false, commandTimeout: 7000 });
  return async (teller, number, source, target, amount) => {
    const connection = redis.stream;
    await redis.watch(teller);
    const last = Number(await redis.get(teller));
    if (last !== number - 1) return redis.unwatch().then(() => last);
    if (redis.stream !== connection) throw new Error('the connection of the WATCH has ended');
    const replies = await redis.multi().set(teller, number).decrby(source, amount).incrby(target, amount).exec();
    if (!replies) throw new Error('a watched key has changed');
    replies.forEach(([error]) => { if (error) throw error; });
    return last;
  };
}

function teller(name, transfer) {
  return repeat(50, async (number) => {
    const dice = createHash('sha256').update(`${SEED} ${name} ${number}`).digest();
    const [source, target, amount] = [dice[0] % accounts.length, dice[1] % accounts.length, dice[2] + 1];
    const last = await transfer(`teller:${name}`, number, accounts[source], accounts[target], amount);
    if (last < number - 1) record('violations', `${name} found transfer ${last} after ${number - 1} was acknowledged`);
    record(name, `${number} ${source} ${target} ${amount}`);
  });
}

function auditor(way) {
  const redis = connect(way);
  return repeat(200, async () => {
    const sum = (await redis.mget(accounts)).reduce((total, balance) => total + Number(balance), 0);
    record(sum === 0 ? 'audits' : 'violations', `the sum of all accounts was ${sum}`);
  });
}

// It writes so much that the nodes compact their logs in each third of an hour. A few pages have no TTL.
function cache(way) {
  const redis = connect(way);
  let last;
  return repeat(40, async (number) => {
    const page = { key: `page:${way}:${number}`, text: randomBytes(12000).toString('hex'), sent: Date.now() };
    const lasts = number % 1000 === 1;
    await redis.set(page.key, page.text, ...(lasts ? [] : ['EX', PAGE_SECONDS]));
    if (lasts) record('pages', `${page.key} ${createHash('sha256').update(page.text).digest('hex')}`);
    const isMissing = last && await redis.getrange(last.key, -32, -1) !== last.text.slice(-32);
    if (isMissing && Date.now() < last.sent + 1000 * (PAGE_SECONDS - 5)) record('violations', `${last.key} is missing`);
    last = page;
  });
}

function producer() {
  const queue = new Queue('mail', { connection: ways.haproxy }).on('error', report);
  return repeat(50, async (number) => {
    await queue.add('mail', { number }, { delay: number % 10 ? 0 : 2000, removeOnComplete: 100 });
    record('bullmq-added', number);
  });
}

if (process.argv[2] === 'worker') {
  const worker = new Worker('mail', async (job) => record('bullmq-done', job.data.number),
    { connection: ways.haproxy, concurrency: 5 }).on('error', report);
  await repeat(200, async () => {});
  await worker.close();
} else {
  await Promise.all([producer(), ...Object.keys(ways).flatMap((way) =>
    [teller(`script-${way}`, byScript(way)), teller(`multi-${way}`, byMulti(way)), auditor(way), cache(way)])]);
}
process.exit(0);
