'use strict';
// Counts through a cluster client of ioredis, a round of 30 keys for each line of input. Arguments: host:port ...

const { Cluster } = require('ioredis');
const readline = require('node:readline');

const KEYS = 30;

async function main() {
  const client = new Cluster(process.argv.slice(2).map(address => ({ host: address.split(':')[0], port: Number(address.split(':')[1]) })));
  client.on('error', () => {});
  for await (const _ of readline.createInterface({ input: process.stdin })) {
    const counts = Array.from({ length: KEYS }, (_, key) => client.incr(`ioredis:${key}`));
    console.log(await Promise.all(counts).then(all => all.join(' '), String));
  }
  client.disconnect();
}

main();
