'use strict';
// One of three socket.io servers with the Redis adapter, and a client of that server. All servers broadcast in the main
// namespace. The two spared servers share a second namespace, in which a request never depends on the exposed server.

const { once } = require('node:events');
const { createServer } = require('node:http');
const { createAdapter } = require('@socket.io/redis-adapter');
const { Redis } = require('ioredis');
const { Server } = require('socket.io');
const { io: connect } = require('socket.io-client');
const { instance, url, say, repeat } = require('./instance.cjs');

const redis = () => new Redis(url).on('error', error => say('logged', error));

async function main() {
  const http = createServer().listen(0, '127.0.0.1');
  const io = new Server(http, { adapter: createAdapter(redis(), redis()) });
  const spared = instance === 'exposed' ? null : io.of('/spared');
  await once(http, 'listening');
  const client = namespace => connect(`http://127.0.0.1:${http.address().port}${namespace}`);
  client('/').on('news', id => say('received', id));
  if (spared) {
    client('/spared').on('question', answer => answer(instance));
  }

  let next = 0;
  let complete = false;
  // This request fails if the exposed server loses its connection before it has answered.
  setInterval(() => io.fetchSockets().then(sockets => {
    if (sockets.length === 3) {
      complete = true;
      say('fetched', sockets.length);
    }
  }, () => {}), 300);

  let paired = false;
  await repeat(async () => {
    if (!complete) {
      return;
    }
    io.emit('news', `${instance}/${next}`);
    say('sent', `${instance}/${next++}`);
    if (spared) {
      const sockets = await spared.fetchSockets();
      paired ||= sockets.length === 2;
      if (paired) {
        const answers = await spared.timeout(60_000).emitWithAck('question');
        say(sockets.length === 2 && new Set(answers).size === 2 && answers.length === 2 ? 'answered' : 'error',
          `${sockets.length} sockets, answers from ${answers}`);
      }
    }
  });
}

main();
