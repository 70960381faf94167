'use strict';
// A BullMQ worker, and a producer of jobs for both instances that waits for the results of the spared worker.

const { Queue, QueueEvents, Worker } = require('bullmq');
const { instance, url, say, repeat } = require('./instance.cjs');

const { hostname: host, port } = new URL(url);
const options = { connection: { host, port: Number(port) } };
const reporting = emitter => emitter.on('error', error => say('logged', error));

reporting(new Worker(instance, async job => {
  say('ran', job.data.id);
  return job.data.id;
}, options)).on('failed', (job, error) => say('error', `${job?.data.id} failed: ${error}`));

const queues = ['exposed', 'spared'].map(name => reporting(new Queue(name, options)));
// Without a first ID, the events of a job that completes before the first read would be missed.
const events = reporting(new QueueEvents('spared', { ...options, lastEventId: '0-0' }));

repeat(async n => {
  for (const queue of queues) {
    const id = `${instance}-${queue.name}-${String(n).padStart(5, '0')}`;
    const job = await queue.add('job', { id });
    say('sent', id);
    const result = queue.name === 'spared' ? await job.waitUntilFinished(events) : id;
    if (result !== id) {
      say('error', `the result of ${id} is ${result}`);
    }
  }
});
