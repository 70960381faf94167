import { h } from '../lib/preact.module.js';
import { clock, count, duration, many } from '../format.js';
import { Bar, Bytes, Choice, Live, Paged, Problem, Search, Section } from '../parts.js';
import { everywhere, optional } from '../session.js';
import { plain } from '../resp.js';
import { Hot } from './hot.js';

const ENTRIES_MAX = 128;
const PAGE = 10;
const ORDERS = ['newest first', 'slowest first'];
/** A row shows this many arguments. */
const WORDS_MAX = 6;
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
  /** @type {{requests?: Request[], entries?: any[], limits: Record<string, string>, find: string, order: string, paused: boolean, error?: Error}} */
  state = { limits: {}, find: '', order: ORDERS[0], paused: false };

  async load() {
    if (this.state.paused) {
      return {};
    }
    const [slow, said, limits] = await Promise.all([everywhere('BALSA', 'SLOW', ENTRIES_MAX), everywhere('SLOWLOG', 'GET', ENTRIES_MAX),
      optional('CONFIG', 'GET', 'slowlog-log-slower-than', 'slow-request-millis')]);
    const requests = slow.flatMap(({ node, reply }) => (Array.isArray(reply) ? reply : []).map((entry) => request(entry, node)));
    const entries = said.flatMap(({ node, reply }) => (Array.isArray(reply) ? reply : [])
      .filter((entry) => !INTERNAL.test(plain(entry[3][0])))
      .map(([id, seconds, micros, words, address, name]) => ({
        id: `${node.id} ${id}`, millis: 1000 * seconds, micros, words, client: client(address, name), node: node.name,
      })));
    return { requests, entries, limits: limits ?? {} };
  }

  render() {
    const { requests, entries, find, order, paused, error } = this.state;
    return h('div', {}, h(Problem, { error }), requests === undefined || entries === undefined ? null : h('div', {},
      h('div', { class: 'tools' },
        h(Search, { label: 'Find slow requests', hint: 'command, key, client or node', value: find, onInput: (typed) => this.setState({ find: typed }) }),
        h(Choice, { label: 'Order', value: order, choices: ORDERS, onChoose: (one) => this.setState({ order: one }) }),
        h('label', { class: 'switch' },
          h('input', { type: 'checkbox', checked: paused, onChange: () => this.setState({ paused: !paused }) }), 'Pause updates')),
      this.#requests(this.#chosen(requests)), this.#commands(this.#chosen(entries)), h(Hot, {})));
  }

  /**
   * Applies the search and the order.
   * @template {{millis: number, micros: number, words: Uint8Array[], client: string, node: string}} T
   * @param {T[]} all
   */
  #chosen(all) {
    const find = this.state.find.toLowerCase();
    const field = this.state.order === ORDERS[0] ? 'millis' : 'micros';
    return all.filter((one) => [...plain(one.words), one.client, one.node].join(' ').toLowerCase().includes(find)).sort((a, b) => b[field] - a[field]);
  }

  /** @param {Request[]} requests */
  #requests(requests) {
    const limit = this.state.limits['slow-request-millis'];
    return h(Section, {
      title: 'Slow requests',
      aside: h('ul', { class: 'legend steps' }, Object.values(STEPS).map((name, i) => h('li', { class: `part${i}` }, name))),
    }, h('p', { class: 'quiet' }, limit === '0' ? 'Recording is disabled: slow-request-millis is 0.'
      : `Requests that took ${limit === undefined ? 'a long time' : `${limit} ms or longer`} from arrival to reply.`),
    h(Paged, {
      key: this.state.find + this.state.order, label: 'Slow requests', size: PAGE,
      empty: 'No slow requests.',
      columns: [{ name: 'time' }, { name: 'duration', number: true }, { name: 'request' }, { name: 'time breakdown', wide: true },
        { name: 'client', wide: true }, { name: 'node', wide: true }],
      rows: requests.map((one) => ({
        key: one.id,
        cells: [clock(one.millis), duration(one.micros), [command(one.words),
          one.others === 0 ? null : h('span', { class: 'quiet' }, ` and ${many(one.others, 'other')}`), h('div', { class: 'narrow' }, breakdown(one))],
        breakdown(one), one.client, one.node],
      })),
    }));
  }

  /** @param {any[]} entries */
  #commands(entries) {
    const limit = this.state.limits['slowlog-log-slower-than'];
    return h(Section, { title: 'Slow commands' }, h('p', { class: 'quiet' }, limit === undefined ? 'Commands that were slow to execute, excluding wait time.'
      : Number(limit) < 0 ? 'Recording is disabled: slowlog-log-slower-than is negative.'
      : `Commands that took longer than ${duration(Number(limit))} to execute, excluding wait time.`),
    h(Paged, {
      key: this.state.find + this.state.order, label: 'Slow commands', size: PAGE,
      empty: 'No slow commands.',
      columns: [{ name: 'time' }, { name: 'duration', number: true }, { name: 'command' }, { name: 'client', wide: true }, { name: 'node', wide: true }],
      rows: entries.map((entry) => ({
        key: entry.id,
        cells: [clock(entry.millis), duration(entry.micros), command(entry.words), entry.client, entry.node],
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

/** @param {Request} one */
function breakdown(one) {
  return [h('span', { class: 'quiet' }, most(one)), h(Bar, { parts: one.steps, whole: one.micros, show: duration })];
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

/** Shows the beginning of a command; its tooltip has all that the server has kept. @param {Uint8Array[]} words */
function command(words) {
  return h('code', { title: plain(words).join(' ') }, words.slice(0, WORDS_MAX).map((word) => [h(Bytes, { value: word, most: 24 }), ' ']),
    words.length > WORDS_MAX ? '…' : '');
}
