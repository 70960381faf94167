'use strict';
// What the application instances of FrameworksTest share.

const { setTimeout: sleep } = require('node:timers/promises');

const { INSTANCE: instance, REDIS_URL: url } = process.env;

const say = (word, value) => console.log(`${word} ${value}`);

process.on('uncaughtException', error => {
  say('error', error.stack);
  process.exit(1);
});

/** Runs step(0), step(1) ... one after the other, with a short pause between them. */
async function repeat(step) {
  for (let n = 0; ; n++) {
    await step(n);
    await sleep(200);
  }
}

module.exports = { instance, url, say, repeat };
