// Uses JSON documents and Bloom filters through node-redis: node documents.mjs PORT PROTOCOL
import { deepStrictEqual as equal, rejects } from 'node:assert';
import { createClient } from 'redis';

const [port, RESP] = process.argv.slice(2).map(Number);
const client = await createClient({ RESP, socket: { host: '127.0.0.1', port } }).connect();
const { json, bf } = client;
const order = { customer: 'Zoë', paid: false, total: 20, items: ['tea'], address: { city: 'Oslo' } };

equal(await json.set('order', '$', order, { condition: 'NX' }), 'OK');
equal(await json.set('order', '$', {}, { condition: 'NX' }), null);
equal(await json.get('order'), order);
equal(await json.get('order', { path: ['$.paid', '$..city'] }), { '$.paid': [false], '$..city': ['Oslo'] });
equal(await json.type('order', { path: '$.items' }), ['array']);
equal(await json.type('none'), null);
equal(await json.numIncrBy('order', '$.total', 0.5), [20.5]);
equal(await json.numMultBy('order', '$.total', 2), [41]);
equal(await json.toggle('order', '$.paid'), [1]);
equal(await json.strAppend('order', ' S', { path: '$..city' }), [6]);
equal(await json.strLen('order', { path: '$..city' }), [6]);
equal(await json.arrAppend('order', '$.items', 'rye', { gift: true }), [3]);
equal(await json.arrInsert('order', '$.items', 0, 'jam'), [4]);
equal(await json.arrIndex('order', '$.items', 'rye'), [2]);
equal(await json.arrPop('order', { path: '$.items' }), [{ gift: true }]);
equal(await json.arrTrim('order', '$.items', 1, 1), [1]);
equal(await json.arrLen('order', { path: '$.items' }), [1]);
equal(await json.merge('order', '$', { address: { city: null, zip: '0150' } }), 'OK');
equal(await json.objKeys('order', { path: '$.address' }), [['zip']]);
equal(await json.objLen('order'), 5);
equal(await json.clear('order', { path: '$.items' }), 1);
equal(await json.mSet([{ key: 'a', path: '$', value: 1 }, { key: 'b', path: '$', value: 2 }]), 'OK');
equal(await json.mGet(['a', 'none', 'b'], '$'), [[1], null, [2]]);
equal(await client.multi().json.numIncrBy('a', '$', 1).json.del('b').bf.add('c', 'x').exec(), [[2], 1, true]);
await rejects(json.get('order', { path: '$[' }), /^Error: ERR/);

equal(await bf.reserve('seen', 0.001, 50, { EXPANSION: 4 }), 'OK');
equal(await bf.add('seen', 'x'), true);
equal(await bf.mAdd('seen', ['x', 'y']), [false, true]);
equal(await bf.insert('seen', ['z'], { NOCREATE: true }), [true]);
equal(await bf.exists('seen', 'w'), false);
equal(await bf.mExists('seen', ['w', 'z']), [false, true]);
equal(await bf.card('seen'), 3);
const info = await bf.info('seen');
equal([info.Capacity, info['Number of items inserted'], info['Expansion rate']], [50, 3, 4]);

await client.close();
console.log('DONE');
