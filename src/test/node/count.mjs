// Counts the keys of all masters with the cluster client of ioredis.
//
//   node count.mjs PORT

import { Cluster } from 'ioredis';

const cluster = new Cluster([{ host: '127.0.0.1', port: Number(process.argv[2]) }]);
await cluster.ping();

let dbsize = 0;
let keys = 0;
let scan = 0;
for (const master of cluster.nodes('master')) {
  dbsize += await master.dbsize();
  keys += (await master.keys('*')).length;
  for await (const page of master.scanStream()) {
    scan += page.length;
  }
}
console.log(`dbsize ${dbsize}, keys ${keys}, scan ${scan}`);
process.exit(0);
