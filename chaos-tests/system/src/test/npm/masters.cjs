'use strict';
// What ioredis and node-redis make of a cluster: 300 keys, and commands that go to all masters. Arguments: which, host:port ...

const { Cluster } = require('ioredis');
const { createCluster } = require('@redis/client');

const [which, ...addresses] = process.argv.slice(2);
const ADD = "return redis.call('INCRBY', KEYS[1], ARGV[1])";

async function ioredis() {
  const nodes = addresses.map(address => ({ host: address.split(':')[0], port: Number(address.split(':')[1]) }));
  // Reads go to replicas where there are any.
  const client = new Cluster(nodes, { scaleReads: 'slave' });
  await client.ping();
  const ear = new Cluster(nodes);
  return {
    masters: () => client.nodes('master').map(master => ({
      count: () => master.dbsize(),
      keys: () => master.keys('*'),
      scan: cursor => master.scan(cursor, 'COUNT', 50),
      flush: () => master.flushall(),
    })),
    set: (key, value) => client.set(key, value),
    get: key => client.get(key),
    add: key => client.eval(ADD, 1, key, 1),
    subscribe: async heard => {
      ear.on('message', (_, message) => heard(message));
      await ear.subscribe('news');
    },
    publish: () => client.publish('news', 'hello'),
  };
}

async function nodeRedis() {
  const client = createCluster({ rootNodes: addresses.map(address => ({ url: `redis://${address}` })), useReplicas: true });
  client.on('error', () => {});
  await client.connect();
  return {
    masters: () => client.masters.map(master => ({
      count: async () => (await client.nodeClient(master)).dbSize(),
      keys: async () => (await client.nodeClient(master)).keys('*'),
      scan: async cursor => {
        const { cursor: next, keys } = await (await client.nodeClient(master)).scan(String(cursor), { COUNT: 50 });
        return [next, keys];
      },
      flush: async () => (await client.nodeClient(master)).flushAll(),
    })),
    set: (key, value) => client.set(key, String(value)),
    get: key => client.get(key),
    add: key => client.eval(ADD, { keys: [key], arguments: ['1'] }),
    subscribe: heard => client.subscribe('news', heard),
    publish: () => client.publish('news', 'hello'),
  };
}

async function main() {
  const client = await (which === 'ioredis' ? ioredis() : nodeRedis());
  const ofAll = what => Promise.all(client.masters().map(what));
  const counted = async () => (await ofAll(master => master.count())).reduce((sum, more) => sum + more, 0);
  await ofAll(master => master.flush());
  for (let i = 0; i < 300; i++) {
    await client.set(`key:${i}`, i);
  }
  console.log('counted', await counted());
  console.log('listed', (await ofAll(master => master.keys())).flat().length);
  const found = new Set();
  await ofAll(async master => {
    let cursor = '0';
    do {
      const [next, keys] = await master.scan(cursor);
      keys.forEach(key => found.add(key));
      cursor = String(next);
    } while (cursor !== '0');
  });
  console.log('scanned', found.size);
  let sum = 0;
  for (let i = 0; i < 300; i++) {
    sum += Number(await client.add(`key:${i}`));
  }
  console.log('scripts', sum);
  let heard;
  const message = new Promise(resolve => { heard = resolve; });
  await client.subscribe(heard);
  await client.publish();
  console.log('heard', await message);
  await ofAll(master => master.flush());
  console.log('left', await counted(), await client.get('key:1') === null ? 'None' : 'something');
}

main().then(
  () => process.exit(0),
  error => {
    console.error(error);
    process.exit(1);
  });
