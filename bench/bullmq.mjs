#!/usr/bin/env node
// Jobs per second of BullMQ, with its default settings and key names, at memdi or Redis:
//
//   bench/bullmq.mjs PORT [WORKERS=50] [SECONDS=10] [WARM_UP_SECONDS=5] [QUEUE=bench]
//
// Each worker has its own connections and does one empty job at a time. As many producers add jobs,
// one at a time, and pause while ten jobs for each worker are waiting. Completed jobs are removed.
// It needs Node.js and npm, and installs the packages of src/test/node in target/node.

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const [port, workerCount = 50, seconds = 10, warmUp = 5] = process.argv.slice(2, 6).map(Number);
const name = process.argv[6] ?? 'bench';
if (!(port > 0 && workerCount > 0 && seconds > 0 && warmUp >= 0)) {
  console.error('usage: bench/bullmq.mjs PORT [WORKERS] [SECONDS] [WARM_UP_SECONDS] [QUEUE]');
  process.exit(2);
}

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));
const packages = path('../target/node/');
if (!existsSync(packages + 'node_modules/bullmq')) {
  cpSync(path('../src/test/node'), packages, { recursive: true });
  execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: packages });
}
const { Queue, Worker } = createRequire(packages)('bullmq');

function fail(error) {
  console.error(error);
  process.exit(1);
}

const connection = { host: '127.0.0.1', port };
const queue = new Queue(name, { connection }).on('error', fail);
await queue.obliterate({ force: true });

let added = 0;
let completed = 0;
let producing = true;
const paused = [];
const workers = Array.from({ length: workerCount }, () =>
  new Worker(name, async () => {}, { connection }).on('error', fail).on('completed', () => {
    completed++;
    paused.pop()?.();
  }));
const producers = workers.map(async () => {
  while (producing) {
    if (added - completed >= 10 * workerCount) {
      await new Promise((resume) => paused.push(resume));
    } else {
      await queue.add('job', { number: added++ }, { removeOnComplete: true });
    }
  }
});

await sleep(1000 * warmUp);
const [before, begun, cpu] = [completed, performance.now(), process.cpuUsage()];
await sleep(1000 * seconds);
const elapsed = (performance.now() - begun) / 1000;
const { user, system } = process.cpuUsage(cpu);
console.log(
  `${Math.round((completed - before) / elapsed)} jobs/s with ${workerCount} workers;`,
  `this client used ${((user + system) / 1e6 / elapsed).toFixed(2)} cores`);

producing = false;
paused.forEach((resume) => resume());
await Promise.all(producers);
await Promise.all(workers.map((worker) => worker.close()));
await queue.close();
