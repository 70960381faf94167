import { h } from '../lib/preact.module.js';
import { complaints, groups, limit, members } from '../cluster.js';
import { Chart } from '../chart.js';
import { bytes, clock, count, duration, many, span } from '../format.js';
import { Live, Problem, Section, Table } from '../parts.js';
import { Past } from '../past.js';
import { plain } from '../resp.js';
import { everywhere, session } from '../session.js';

/**
 * @typedef {import('../cluster.js').Member} Member
 * @typedef {{millis: number, text: string}} Event
 */

const EVENTS_SHOWN = 12;
/** Slowly changing data is fetched once in this many polls. */
const SLOWLY = 3;

export class Overview extends Live {
  /** @type {{members?: Member[], events?: Event[], memory: {bytes: number, refuses: boolean}, error?: Error}} */
  state = { memory: { bytes: 0, refuses: false } };
  past = new Past();

  async load() {
    const turn = Math.round(Date.now() / this.every);
    const slowly = this.state.members === undefined || turn % SLOWLY === 0 ? [happened(), limit(), this.past.update().catch(() => {})] : [];
    const [all, events = this.state.events, memory = this.state.memory] = await Promise.all([members(), ...slowly]);
    return { members: all, events, memory };
  }

  render() {
    const all = this.state.members;
    if (all === undefined) {
      return h(Problem, { error: this.state.error });
    }
    return h('div', {}, h(Problem, { error: this.state.error }), this.#figures(all), this.#complaints(all), this.#nodes(all), this.#events());
  }

  /** @param {Member[]} all */
  #figures(all) {
    const max = this.state.memory.bytes;
    const used = Math.max(...all.map((member) => member.status?.['used-bytes'] ?? 0));
    const clients = all.reduce((sum, member) => sum + (member.status?.clients ?? 0), 0);
    const requests = this.past.line('requests');
    const micros = this.past.line('request-micros');
    const mean = { ...micros, points: micros.points.map((point, i) => (point === null ? null : point / (requests.points[i] || 1))) };
    const keys = groups(all).reduce((sum, group) => sum + group.at.keys, 0);
    return h('dl', { class: 'figures' },
      h(Chart, { label: 'requests per second', value: count(requests.points.at(-1) ?? 0), past: requests, show: count }),
      h(Chart, { label: 'average latency', value: duration(last(micros) / (last(requests) || 1)), past: mean, show: duration }),
      h(Chart, {
        label: `${max > 0 ? `of ${bytes(max)}` : 'used'} by ${many(keys, 'key')}`, past: this.past.line('used-bytes', Math.max), show: bytes,
        value: max > 0 ? `${Math.round(100 * used / max)} %` : bytes(used),
      }),
      h(Chart, { label: 'connections', value: count(clients), past: this.past.line('clients'), show: count }));
  }

  /** @param {Member[]} all */
  #complaints(all) {
    const said = complaints(all, this.state.memory);
    return h('div', { class: 'state', 'aria-live': 'polite' }, said.length === 0 ? h('p', {}, '● The cluster is healthy.')
      : said.map((sentence) => h('p', { class: 'problem', key: sentence }, '✕ ', sentence)));
  }

  /** @param {Member[]} all */
  #nodes(all) {
    const led = groups(all);
    const requests = this.past.line('requests');
    return h(Section, { title: 'Nodes' }, h(Table, {
      label: 'Nodes',
      columns: [{ name: 'node' }, { name: 'address' }, { name: 'groups led', number: true }, { name: 'requests/s', number: true },
        { name: 'clients', number: true }, { name: 'RSS', number: true, wide: true }, { name: 'uptime', number: true, wide: true },
        { name: 'version', wide: true }],
      rows: all.map(({ node, status }) => ({
        key: node.id, class: status === null ? 'bad' : '', cells: status === null ? [node.name, `${node.host}:${node.port}`, '✕ down']
          : [node.name, `${node.host}:${node.port}`, count(led.filter((group) => group.leader?.node === node).length),
            count(this.past.newest(node.id, 'requests', requests)), count(status.clients), bytes(status['resident-bytes']),
            span(Math.round(status['uptime-millis'] / 1000)), status.version],
      })),
    }));
  }

  #events() {
    const events = this.state.events ?? [];
    return events.length === 0 ? null : h(Section, { title: 'Recent events' }, h('ol', { class: 'events' },
      events.slice(0, EVENTS_SHOWN).map((event) => h('li', { key: `${event.millis} ${event.text}` },
        h('time', {}, clock(event.millis)), ' ', event.text))));
  }
}

/** Returns the sum over the last minute. @param {import('../past.js').Line} line */
function last(line) {
  return line.points.slice(-12).reduce((/** @type {number} */ sum, point) => sum + (point ?? 0), 0);
}

/** Returns the events of all nodes, newest first, or none if the query fails. @returns {Promise<Event[]>} */
async function happened() {
  const said = await everywhere('BALSA', 'EVENTS', EVENTS_SHOWN).catch(() => []);
  return said.flatMap(({ node, reply }) => (reply instanceof Error ? [] : plain(reply))
    .map((/** @type {any[]} */ [millis, , text]) => ({ millis, text: named(text, node.name) }))).sort((a, b) => b.millis - a.millis);
}

/** Replaces node addresses with the names used elsewhere on the page. @param {string} text @param {string} here */
function named(text, here) {
  return session.nodes.reduce((known, node) => known.replace(`${node.host}:${node.port} `, `${node.name} `), text.replace('this node', here));
}
