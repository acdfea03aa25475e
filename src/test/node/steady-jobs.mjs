// Runs one BullMQ job after the other, until standard input ends:
//
//   node steady-jobs.mjs PRODUCER_PORT WORKER_PORT
//
// Fails at any error or lost connection, and unless each job runs once. The worker is blocked when
// a job arrives, so a missed wake-up shows as a long wait.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const WARM_UP_JOBS = 50;
const BETWEEN_JOBS_MILLIS = 10;

function fail(error) {
  console.error(error);
  process.exit(1);
}

function at(port) {
  const retryStrategy = () => fail(`the connection to port ${port} was lost`);
  return { connection: { host: '127.0.0.1', port: Number(port), retryStrategy } };
}

let runs = 0;
const queue = new Queue('steady', at(process.argv[2])).on('error', fail);
const worker = new Worker('steady', async (job) => assert.equal(job.data.number, runs++), at(process.argv[3]));
worker.on('error', fail).on('stalled', fail).on('failed', (_, error) => fail(error));

let jobs = 0;
let longest = 0;
for (process.stdin.resume(); !process.stdin.readableEnded; jobs++) {
  const begun = performance.now();
  await Promise.all([once(worker, 'completed'), queue.add('job', { number: jobs })]);
  if (jobs === WARM_UP_JOBS) console.log('running');
  if (jobs > WARM_UP_JOBS) longest = Math.max(longest, performance.now() - begun);
  await setTimeout(BETWEEN_JOBS_MILLIS);
}

assert.equal(await queue.getCompletedCount(), jobs);
assert.equal(runs, jobs);
console.log(`${jobs} jobs; longest wait in ms: ${Math.ceil(longest)}`);
process.exit(0);
