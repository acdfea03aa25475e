// A gRPC client that is generated from the .proto files. It makes one call for each line of its
// input, and prints the result as a line. The caller records the history.
//
//   node grpc.mjs PROTO_DIRECTORY
import { createInterface } from 'node:readline';
import grpc from '@grpc/grpc-js';
import loader from '@grpc/proto-loader';

const TIMEOUT_MILLIS = 10_000;
const definition = loader.loadSync('memdi/v1/key_value.proto', {
  includeDirs: [process.argv[2]],
  longs: String,
  enums: String,
  defaults: true,
});
const { KeyValue } = grpc.loadPackageDefinition(definition).memdi.v1;
const clients = new Map();

function call(port, method, request) {
  if (!clients.has(port)) {
    clients.set(port, new KeyValue(`127.0.0.1:${port}`, grpc.credentials.createInsecure()));
  }
  const options = { deadline: Date.now() + TIMEOUT_MILLIS };
  return new Promise((resolve, reject) =>
    clients.get(port)[method](request, options, (error, response) =>
      error ? reject(error) : resolve(response)));
}

const CONDITIONS = {
  always: () => undefined,
  absent: () => ({ exists: false }),
  revision: (revision) => ({ revision }),
  value: (value) => ({ value: Buffer.from(value ?? '') }),
};

const CALLS = {
  async get(port, key) {
    const { entry } = await call(port, 'get', { key });
    return entry ? `found ${entry.revision} ${entry.value}` : 'missing';
  },
  async set(port, key, value, kind, argument) {
    const condition = CONDITIONS[kind](argument);
    const done = await call(port, 'set', { key, value: Buffer.from(value), condition });
    return `written ${done.revision} ${done.created} ${done.ack}`;
  },
  async delete(port, key) {
    const done = await call(port, 'delete', { key });
    return `deleted ${done.revision} ${done.existed} ${done.ack}`;
  },
  async increment(port, key, delta) {
    const done = await call(port, 'increment', { key, delta });
    return `updated ${done.revision} ${done.value} ${done.ack}`;
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const [port, method, key, ...rest] = line.split(' ');
  try {
    console.log(await CALLS[method](port, Buffer.from(key), ...rest));
  } catch (error) {
    if (!error.metadata) throw error;
    const trailer = (name) => error.metadata.get(name)[0] ?? 'none';
    const code = grpc.status[error.code];
    console.log(`failed ${code} ${trailer('memdi-outcome')} ${trailer('memdi-revision')}`);
  }
}
clients.forEach((client) => client.close());
