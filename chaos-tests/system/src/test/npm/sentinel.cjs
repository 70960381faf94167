'use strict';
// Appends 0, 1, 2 ... to a list on the master that the Sentinels name. Arguments: key host:port ...

const { Redis } = require('ioredis');
const { say, repeat } = require('./instance.cjs');

const [key, ...addresses] = process.argv.slice(2);
const sentinels = addresses.map(address => address.split(':')).map(([host, port]) => ({ host, port: Number(port) }));
const master = new Redis({ sentinels, name: 'mymaster' });
master.on('error', error => say(error.syscall ? 'disconnected' : 'error', error));

repeat(async n => {
  await master.rpush(key, n);
  say('sent', n);
});
