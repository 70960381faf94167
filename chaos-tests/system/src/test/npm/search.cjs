'use strict';
// Libraries that build on the search commands, unchanged and on node-redis 4. Arguments: a library and host:port.

const assert = require('node:assert/strict');
const { createClient } = require('redis4');

const [library, address] = process.argv.slice(2);
const url = `redis://${address}`;

const TOPICS = ['tea', 'coffee', 'cake'];
const embed = text => TOPICS.map(topic => (text.includes(topic) ? 1 : 0.01));
const embeddings = { embedQuery: async text => embed(text), embedDocuments: async texts => texts.map(embed) };

async function langchain(client) {
  const { RedisVectorStore } = require('@langchain/redis');
  const store = new RedisVectorStore(embeddings, { redisClient: client, indexName: 'menu' });
  // The library escapes quotation marks, so a filter finds only the inner words of a value.
  const documents = (...texts) => texts.map(text => ({ pageContent: text, metadata: { note: `is ${text.split(' ')[0]} here` } }));
  await store.addDocuments(documents('green tea', 'black coffee'));
  await store.addDocuments(documents('black tea and cake', 'lemon cake'));

  assert.deepEqual((await store.similaritySearch('tea', 2)).map(found => found.pageContent), ['green tea', 'black tea and cake']);
  const [filtered] = await store.similaritySearch('cake', 1, ['black']);
  assert.deepEqual([filtered.pageContent, filtered.metadata], ['black tea and cake', { note: 'is black here' }]);
  await store.delete({ deleteAll: true });
  assert.deepEqual(await client.keys('doc:menu:*'), []);
}

async function checkpointer() {
  const { Annotation, StateGraph, START } = require('@langchain/langgraph');
  const { RedisSaver } = require('@langchain/langgraph-checkpoint-redis');
  const saver = await RedisSaver.fromUrl(url);
  const graph = new StateGraph(Annotation.Root({ turns: Annotation({ reducer: (a, b) => a.concat(b), default: () => [] }) }))
    .addNode('answer', state => ({ turns: [`answer ${state.turns.length}`] }))
    .addEdge(START, 'answer')
    .compile({ checkpointer: saver });
  const thread = id => ({ configurable: { thread_id: id } });
  await graph.invoke({ turns: ['first'] }, thread('a'));
  await graph.invoke({ turns: ['other'] }, thread('b'));

  assert.deepEqual((await graph.invoke({ turns: ['second'] }, thread('a'))).turns, ['first', 'answer 1', 'second', 'answer 3']);
  const steps = [];
  for await (const state of graph.getStateHistory(thread('a'))) {
    steps.push(state.metadata.step);
  }
  assert.deepEqual(steps.sort((a, b) => a - b), [-1, 0, 1, 2, 3, 4]);
}

async function store() {
  const { RedisStore } = require('@langchain/langgraph-checkpoint-redis/store');
  const memories = await RedisStore.fromConnString(url, { index: { dims: TOPICS.length, embed: embeddings, fields: ['text'] } });
  for (const topic of TOPICS) {
    await memories.put(['users', 'ada'], topic, { text: `likes ${topic}` });
  }
  await memories.put(['users', 'ada'], 'cake', { text: 'bakes cake' });
  await memories.delete(['users', 'ada'], 'tea');

  assert.deepEqual((await memories.get(['users', 'ada'], 'cake')).value, { text: 'bakes cake' });
  assert.equal(await memories.get(['users', 'ada'], 'tea'), null);
  assert.deepEqual((await memories.search(['users'], { query: 'coffee', limit: 1 })).map(item => item.key), ['coffee']);
  assert.deepEqual(await memories.listNamespaces(), [['users', 'ada']]);
}

async function om(client) {
  const { Repository, Schema } = require('redis-om');
  for (const dataStructure of ['JSON', 'HASH']) {
    const fields = { name: { type: 'text', matcher: 'dm:en' }, age: { type: 'number', sortable: true }, skills: { type: 'string[]' } };
    const people = new Repository(new Schema(`person-${dataStructure}`, fields, { dataStructure }), client);
    await people.createIndex();
    await people.save({ name: 'John Smith', age: 40, skills: ['java'] });
    await people.save({ name: 'Jon Smyth', age: 30, skills: ['java', 'lua'] });
    await people.save({ name: 'Mary Miller', age: 35, skills: ['lua'] });
    const names = async search => (await search.sortAscending('age').return.all()).map(person => person.name);

    assert.deepEqual(await names(people.search().where('name').matches('smith')), ['Jon Smyth', 'John Smith']);
    assert.deepEqual(await names(people.search().where('skills').contains('lua').and('age').gt(30)), ['Mary Miller']);
  }
}

async function main() {
  const client = await createClient({ url }).connect();
  await { langchain, checkpointer, store, om }[library](client);
}

main().then(
  () => process.exit(0),
  error => {
    console.error(error);
    process.exit(1);
  });
