// Runs libraries that count their peers, with all connections to one address:
//
//   node balancer.mjs PORT
//
// Prints what they have counted.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { createAdapter } from '@socket.io/redis-adapter';
import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';

const SERVERS = 3;
const SOCKETS_OF_EACH = 2;
const WORKERS = 6;
const PATIENCE_MILLIS = 30_000;

const host = '127.0.0.1';
const connection = { host, port: Number(process.argv[2]) };

async function startServer() {
  const publisher = new Redis(connection);
  const subscriber = publisher.duplicate();
  await Promise.all([once(publisher, 'ready'), once(subscriber, 'ready')]);
  const http = createServer();
  const adapter = createAdapter(publisher, subscriber, { requestsTimeout: PATIENCE_MILLIS });
  const server = new Server(http, { adapter });
  server.on('hello', (reply) => reply('server'));
  await subscriber.ping(); // its reply follows those to the adapter's subscriptions
  await once(http.listen(0, host), 'listening');
  for (let i = 0; i < SOCKETS_OF_EACH; i++) {
    const socket = io(`http://${host}:${http.address().port}`, { forceNew: true });
    socket.on('hello', (reply) => reply('socket'));
    await once(socket, 'connect');
  }
  return server;
}

const servers = [];
while (servers.length < SERVERS) servers.push(await startServer());
for (const server of servers) {
  const sockets = await server.fetchSockets();
  const acks = await server.timeout(PATIENCE_MILLIS).emitWithAck('hello');
  const replies = await server.serverSideEmitWithAck('hello');
  console.log(`${sockets.length} sockets, ${acks.length} acks, ${replies.length} other servers`);
}

for (let i = 0; i < WORKERS; i++) {
  await new Worker('counted', async () => {}, { connection }).waitUntilReady();
}
const workers = await new Queue('counted', { connection }).getWorkers();
console.log(`${workers.length} workers`);
process.exit(0);
