import { h } from '../lib/preact.module.js';
import { clock, count, duration, many } from '../format.js';
import { Bar, Bytes, Live, Problem, Section, Table } from '../parts.js';
import { call, everywhere } from '../session.js';
import { plain } from '../resp.js';

const ENTRIES_MAX = 128;
/** Internal commands of the cluster and of this page. */
const INTERNAL = /^balsa$/i;
/** Maps the server's names for the phases of a request to labels. */
const STEPS = { queue: 'queue', log: 'log', sync: 'disk', majority: 'replication', apply: 'apply queue', run: 'execution', reply: 'reply' };
/** A phase is listed if it takes at least this fraction of the total. */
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
    return h(Section, { title: 'Slow requests' }, h('p', { class: 'quiet' }, limit === '0' ? 'Recording is disabled: slow-request-millis is 0.'
      : `Requests that took ${limit === undefined ? 'a long time' : `${limit} ms or longer`} from arrival to reply.`),
    h(Table, {
      label: 'Slow requests',
      empty: 'No slow requests.',
      columns: [{ name: 'time' }, { name: 'duration', number: true }, { name: 'request and time breakdown' },
        { name: 'client', wide: true }, { name: 'node', wide: true }],
      rows: requests.slice(0, ENTRIES_MAX).map((one) => ({
        key: one.id,
        cells: [clock(one.millis), duration(one.micros), [h('code', {}, one.words.map(shown)),
          one.others === 0 ? null : h('span', { class: 'quiet' }, ` and ${many(one.others, 'other')} at the same time`),
          h(Bar, { parts: one.steps, whole: one.micros, show: duration }), h('span', { class: 'quiet' }, most(one))], one.client, one.node],
      })),
    }));
  }

  /** @param {any[]} entries */
  #commands(entries) {
    const limit = this.state.limits['slowlog-log-slower-than'];
    return h(Section, { title: 'Slow commands' }, h('p', { class: 'quiet' }, limit === undefined ? 'Commands that were slow to execute, excluding wait time.'
      : Number(limit) < 0 ? 'Recording is disabled: slowlog-log-slower-than is negative.'
      : `Commands that took longer than ${duration(Number(limit))} to execute, excluding wait time.`),
    h(Table, {
      label: 'Slow commands',
      empty: 'No slow commands.',
      columns: [{ name: 'time' }, { name: 'duration', number: true }, { name: 'command' }, { name: 'client', wide: true }, { name: 'node', wide: true }],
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

/** Lists the significant phases, longest first. @param {Request} one */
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
