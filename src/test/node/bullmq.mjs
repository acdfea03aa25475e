// Adds and performs jobs with BullMQ, with its default settings and key names:
//
//   node bullmq.mjs PORT...
//
// Prints WORKING after the first jobs, and goes on until some time after its input has ended.
// Ends with an error unless each job that was added has been performed once.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { FlowProducer, Queue, QueueEvents, Worker } from 'bullmq';

const JOBS_BEFORE_AND_AFTER = Number(process.env.BEFORE_AND_AFTER ?? 100);
const MAX_WAITING = 40;
const BETWEEN_ROUNDS_MILLIS = 400;
const KINDS = {
  plain: {},
  delayed: { delay: 100 },
  prioritized: { priority: 3 },
  failing: { attempts: 2 },
};

const nodes = process.argv.slice(2).map((port) => ({ connection: { host: '127.0.0.1', port } }));

function fail(error) {
  console.error(error);
  process.exit(1);
}

async function until(condition) {
  while (!condition()) await sleep(10);
}

const added = [];
const performed = [];
const reported = [];

async function perform(job) {
  if (job.name === 'failing' && job.attemptsMade === 0) throw new Error('the first attempt fails');
  if (job.name === 'parent') {
    assert.deepEqual(Object.values(await job.getChildrenValues()), [job.data.child]);
  }
  performed.push(job.id);
  return job.data;
}

const events = new QueueEvents('orders', { ...nodes[0], lastEventId: '0' });
events.on('completed', ({ jobId }) => reported.push(jobId));
events.on('retries-exhausted', fail).on('stalled', fail).on('error', fail);
const queues = nodes.map((node) => new Queue('orders', node).on('error', fail));
const flows = new FlowProducer(nodes[0]).on('error', fail);
const workers = [...nodes, ...nodes].map((node) =>
  new Worker('orders', perform, { ...node, concurrency: 2 }).on('error', fail));

let producing = true;
const producers = queues.map(async (queue) => {
  for (let number = 0; producing; number++) {
    for (const [kind, options] of Object.entries(KINDS)) {
      added.push((await queue.add(kind, { number }, options)).id);
    }
    const child = { name: 'child', queueName: 'orders', data: { number } };
    const flow = await flows.add(
      { name: 'parent', queueName: 'orders', data: { child: child.data }, children: [child] });
    added.push(flow.job.id, flow.children[0].job.id);
    await sleep(BETWEEN_ROUNDS_MILLIS);
    await until(() => added.length - performed.length < MAX_WAITING);
  }
});

await until(() => performed.length >= JOBS_BEFORE_AND_AFTER);
console.log('WORKING');
await once(process.stdin.resume(), 'end');
const atEndOfInput = added.length;
await until(() => added.length >= atEndOfInput + JOBS_BEFORE_AND_AFTER);
producing = false;
await Promise.all(producers);
await until(() => reported.length >= added.length);

assert.equal(new Set(added).size, added.length, 'each job has its own id');
assert.deepEqual(performed.toSorted(), added.toSorted());
assert.deepEqual(reported.toSorted(), added.toSorted());
const counts = Object.entries(await queues[0].getJobCounts()).filter(([, count]) => count > 0);
assert.deepEqual(counts, [['completed', added.length]]);
await Promise.all([...workers, events, flows, ...queues].map((one) => one.close()));
console.log(`${added.length} jobs, each performed once`);
