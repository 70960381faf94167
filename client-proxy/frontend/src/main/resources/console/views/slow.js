import { h } from '../lib/preact.module.js';
import { clock, count, duration, many } from '../format.js';
import { Bar, Bytes, Live, Problem, Section, Table } from '../parts.js';
import { call, everywhere } from '../session.js';
import { plain } from '../resp.js';

const ENTRIES_MAX = 128;
/** What processes of the cluster, and this page, ask each other. */
const INTERNAL = /^balsa$/i;
/** What the server calls the steps of a request, and people. */
const STEPS = { queue: 'queue', log: 'log', sync: 'disk', majority: 'other nodes', apply: 'waiting', run: 'running', reply: 'reply' };
/** A step is worth a word from this part of the whole on. */
const WORTH = 0.2;

/**
 * @typedef {{id: string, millis: number, micros: number, steps: {name: string, size: number}[], words: Uint8Array[], client: string,
 *   others: number, node: string}} Request
 */

export class Slow extends Live {
  every = 5000;
  /** @type {{requests?: Request[], entries?: any[], limits: Record<string, string>, error?: Error}} */
  state = { limits: {} };

  async load() {
    const [slow, said, limits] = await Promise.all([everywhere('BALSA', 'SLOW', ENTRIES_MAX), everywhere('SLOWLOG', 'GET', ENTRIES_MAX),
      call('CONFIG', 'GET', 'slowlog-log-slower-than', 'slow-request-millis').then(plain, () => ({}))]);
    const requests = slow.flatMap(({ node, reply }) => (Array.isArray(reply) ? reply : []).map((entry) => request(entry, node)));
    const entries = said.flatMap(({ node, reply }) => (Array.isArray(reply) ? reply : [])
      .filter((entry) => !INTERNAL.test(plain(entry[3][0])))
      .map(([id, seconds, micros, words, address, name]) => ({ id: `${node.id} ${id}`, seconds, micros, words, client: client(address, name), node })));
    return { requests: requests.sort((a, b) => b.millis - a.millis), entries: entries.sort((a, b) => b.seconds - a.seconds), limits };
  }

  render() {
    const { requests, entries, error } = this.state;
    return h('div', {}, h(Problem, { error }), requests === undefined ? null : this.#requests(requests),
      entries === undefined ? null : this.#commands(entries));
  }

  /** @param {Request[]} requests */
  #requests(requests) {
    const limit = this.state.limits['slow-request-millis'];
    return h(Section, { title: 'Slow requests' }, h('p', { class: 'quiet' }, limit === '0' ? 'None are kept: slow-request-millis is 0.'
      : `What took ${limit === undefined ? 'long' : `${limit} ms or longer`} from arrival to reply.`),
    h(Table, {
      label: 'Slow requests',
      empty: 'No request was slow.',
      columns: [{ name: 'time' }, { name: 'took', number: true }, { name: 'request, and where its time went' },
        { name: 'client', wide: true }, { name: 'node', wide: true }],
      rows: requests.slice(0, ENTRIES_MAX).map((one) => ({
        key: one.id,
        cells: [clock(one.millis), duration(one.micros), [h('code', {}, one.words.map(shown)),
          one.others === 0 ? null : h('span', { class: 'quiet' }, ` and ${many(one.others, 'other')} at that time`),
          h(Bar, { parts: one.steps, whole: one.micros, show: duration }), h('span', { class: 'quiet' }, most(one))], one.client, one.node],
      })),
    }));
  }

  /** @param {any[]} entries */
  #commands(entries) {
    const limit = this.state.limits['slowlog-log-slower-than'];
    return h(Section, { title: 'Slow commands' }, h('p', { class: 'quiet' }, limit === undefined ? 'What took long to carry out; waiting is not counted.'
      : Number(limit) < 0 ? 'Nothing is noted: slowlog-log-slower-than is negative.'
      : `What took longer than ${duration(Number(limit))} to carry out; waiting is not counted.`),
    h(Table, {
      label: 'Slow commands',
      empty: 'Nothing was slow.',
      columns: [{ name: 'time' }, { name: 'took', number: true }, { name: 'command' }, { name: 'client', wide: true }, { name: 'node', wide: true }],
      rows: entries.map((entry) => ({
        key: entry.id,
        cells: [clock(entry.seconds * 1000), duration(entry.micros), h('code', {}, entry.words.map(shown)), entry.client, entry.node.name],
      })),
    }));
  }
}

/** @param {any[]} entry @param {import('../session.js').Node} node @returns {Request} */
function request([millis, micros, steps, words, address, name, others], node) {
  const taken = plain(steps);
  return {
    id: `${node.id} ${millis} ${micros} ${count(others)}`, millis, micros, words, others, client: client(address, name), node: node.name,
    steps: Object.entries(STEPS).map(([step, called]) => ({ name: called, size: taken[step] ?? 0 })),
  };
}

/** The steps that count, the longest first. @param {Request} one */
function most(one) {
  return one.steps.filter((step) => step.size >= WORTH * one.micros).sort((a, b) => b.size - a.size)
    .map((step) => `${step.name} ${duration(step.size)}`).join(', ');
}

/** @param {Uint8Array} address @param {Uint8Array} name */
function client(address, name) {
  return name.length === 0 ? plain(address) : `${plain(name)} ${plain(address)}`;
}

/** @param {Uint8Array} word */
function shown(word) {
  return [h(Bytes, { value: word, most: 60 }), ' '];
}
