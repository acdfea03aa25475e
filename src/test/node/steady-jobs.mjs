// Runs one BullMQ job after the other, until standard input ends:
//
//   node steady-jobs.mjs PRODUCER_PORT WORKER_PORT
//
// Fails at any error or lost connection, and unless each job runs once. The worker is blocked when
// a job arrives, and for longer than a test waits, so a missed wake-up stops the program.
// For each line of input, it prints the longest time of a job since the line before, in ms.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const WARM_UP_JOBS = 20;
const BETWEEN_JOBS_MILLIS = 50;
const BLOCK_SECONDS = 3600;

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
const perform = async (job) => assert.equal(job.data.number, runs++);
const worker = new Worker('steady', perform, { ...at(process.argv[3]), drainDelay: BLOCK_SECONDS });
worker.on('error', fail).on('stalled', fail).on('failed', (_, error) => fail(error));

let jobs = 0;
let longest = 0;
createInterface({ input: process.stdin }).on('line', () => {
  console.log(Math.ceil(longest));
  longest = 0;
});
for (; !process.stdin.readableEnded; jobs++) {
  const begun = performance.now();
  await Promise.all([once(worker, 'completed'), queue.add('job', { number: jobs })]);
  if (jobs === WARM_UP_JOBS) console.log('running');
  longest = Math.max(longest, performance.now() - begun);
  await setTimeout(BETWEEN_JOBS_MILLIS);
}

assert.equal(await queue.getCompletedCount(), jobs);
assert.equal(runs, jobs);
process.exit(0);
