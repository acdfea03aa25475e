// A writer of SentinelWriters, with ioredis: node sentinel.mjs LIST SECRET PORT...

import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const [list, secret, ...ports] = process.argv.slice(2);
const redis = new Redis({
  name: 'mymaster',
  sentinels: ports.map((port) => ({ host: '127.0.0.1', port: Number(port) })),
  password: secret,
  socketTimeout: 35_000,
  sentinelCommandTimeout: 1000,
});

for (let number = 0; ; ) {
  try {
    await redis.rpush(list, number);
    console.log(number++);
    await sleep(20);
  } catch (error) {
    console.log(`failed: ${error}`);
    await sleep(50);
  }
}
