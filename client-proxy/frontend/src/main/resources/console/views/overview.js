import { h } from '../lib/preact.module.js';
import { dataSet, groups, members, tier } from '../cluster.js';
import { events, isOperation } from '../events.js';
import { bytes, clock, count, duration, rate, span } from '../format.js';
import { panels } from '../panels.js';
import { Choice, Live, Mark, Paged, Problem, Section, Table } from '../parts.js';
import { HOUR_SECONDS, Past } from '../past.js';
import { optional } from '../session.js';
import { Charts } from './charts.js';
import { Health } from './health.js';

/**
 * @typedef {import('../cluster.js').Member} Member
 * @typedef {import('../events.js').Event} Event
 */

/** @type {Record<string, number>} */
const RANGES = { '5m': 300, '15m': 900, '1h': HOUR_SECONDS, '6h': 6 * HOUR_SECONDS, '24h': 24 * HOUR_SECONDS };
/** @type {Record<string, (event: Event) => boolean>} */
const FILTERS = {
  'all but snapshots': (event) => event.kind !== 'snapshot',
  'cluster changes': isOperation,
  'all events': () => true,
};
/** The marks of the states of a disk tier. Any other state is a problem. @type {Record<string, 'up' | 'behind'>} */
const TIER_MARKS = { ok: 'up', opening: 'behind', draining: 'behind', full: 'behind' };
const EVENTS_SHOWN = 12;
/** Slowly changing data is fetched once in this many polls. */
const SLOWLY = 3;

export class Overview extends Live {
  /** @type {{members?: Member[], events: Event[], clients?: number, failed?: Error, node: string, filter: string, error?: Error}} */
  state = { events: [], node: '', filter: Object.keys(FILTERS)[0] };
  hour = new Past(HOUR_SECONDS);
  day = new Past(RANGES['24h']);

  /** The time range, which is part of the URL. */
  get range() {
    return Object.hasOwn(RANGES, this.props.about) ? this.props.about : '15m';
  }

  get past() {
    return RANGES[this.range] > HOUR_SECONDS ? this.day : this.hour;
  }

  /** @param {{about: string}} before */
  componentDidUpdate(before) {
    if (before.about !== this.props.about) {
      void this.refresh();
    }
  }

  async load() {
    const due = this.state.members === undefined || Math.round(Date.now() / this.every) % SLOWLY === 0;
    const rest = Promise.all([due ? slowly() : {}, this.hour.update(), this.past === this.day && this.day.update()])
      .then(([found]) => ({ ...found, failed: undefined }), (failed) => ({ failed }));
    return { members: await members(), ...await rest };
  }

  render() {
    const { members: all, error, failed } = this.state;
    return h('div', {}, h(Health, {}), h(Problem, { error: error ?? failed }),
      all === undefined ? null : [this.#totals(all), this.#charts(all), this.#nodes(all), this.#tiers(all), this.#events()]);
  }

  /** @param {Member[]} all */
  #totals(all) {
    const data = dataSet(all);
    const { clients } = this.state;
    return h('dl', { class: 'totals' }, [
      ['nodes reachable', `${all.filter((member) => member.status !== null).length} of ${all.length}`], ['groups', count(groups(all).length)],
      ['keys', count(data.keys)], ['data set', bytes(data.bytes)], ...(clients === undefined ? [] : [['client connections', count(clients)]]),
    ].map(([name, value]) => h('div', { key: name }, h('dt', {}, name), h('dd', {}, value))));
  }

  /** @param {Member[]} all */
  #charts(all) {
    const node = all.find((member) => member.node.name === this.state.node)?.node;
    const window = this.past.window(RANGES[this.range]);
    return h(Section, {
      title: 'Metrics',
      aside: h('div', { class: 'tools' }, all.length === 1 ? null : h(Choice, {
        label: 'Node', any: 'all nodes', value: node?.name ?? '', choices: all.map((member) => member.node.name),
        onChoose: (name) => this.setState({ node: name }),
      }), h('div', { class: 'ranges', role: 'group', 'aria-label': 'Time range' }, Object.keys(RANGES)
        .map((range) => h('a', { href: `#/overview/${range}`, 'aria-current': range === this.range ? 'true' : undefined }, range)))),
    }, h(Charts, { key: this.range, panels: panels(this.past, window, node?.id ?? ''), window, marks: this.state.events.filter(isOperation) }));
  }

  /** @param {Member[]} all */
  #nodes(all) {
    const led = groups(all);
    return h(Section, { title: 'Nodes' }, h(Table, {
      label: 'Nodes',
      columns: [{ name: 'node' }, { name: 'state' }, { name: 'address', wide: true }, { name: 'leads', number: true },
        { name: 'commands/s', number: true, wide: true }, { name: 'p99', number: true, wide: true }, { name: 'memory', number: true },
        { name: 'RSS', number: true, wide: true }, { name: 'free disk', number: true, wide: true }, { name: 'uptime', number: true, wide: true },
        { name: 'version', wide: true }],
      rows: all.map(({ node, status, drained }) => {
        const newest = (/** @type {string} */ metric, /** @type {(value: number) => string} */ show) => {
          const value = this.hour.newest(metric, node.id);
          return value === null ? '–' : show(value);
        };
        const address = node.host && `${node.host}:${node.port}`;
        const limit = this.hour.newest('maxmemory-bytes', node.id);
        return {
          key: node.id,
          cells: status === null ? [node.name, h(Mark, { state: 'down' }, drained ? 'down, drained' : 'down'), address]
            : [node.name, h(Mark, { state: drained ? 'behind' : 'up' }, drained ? 'drained' : 'up'), address,
              `${led.filter((group) => group.leader?.node === node).length} of ${status.groups.length}`, newest('commands', count),
              newest('p99-micros', duration), bytes(status['used-bytes']) + (limit ? ` of ${bytes(limit)}` : ''), bytes(status['resident-bytes']),
              newest('disk-free-bytes', bytes), span(Math.round(status['uptime-millis'] / 1000)), status.version],
        };
      }),
    }));
  }

  /** @param {Member[]} all */
  #tiers(all) {
    return !all.some(tier) ? null : h(Section, { title: 'Disk tier' },
      h('p', { class: 'quiet' }, 'These nodes move cold values to disk, so it is normal for their memory to stay near the limit.'),
      h(Table, {
        label: 'Disk tier',
        columns: [{ name: 'node' }, { name: 'state' }, { name: 'used', number: true }, { name: 'on disk', number: true },
          { name: 'cold reads/s', number: true, wide: true }],
        rows: all.filter(tier).map((member) => {
          const { state, problem, 'used-bytes': used, 'max-bytes': limit, 'disk-bytes': disk } = tier(member);
          const reads = this.hour.newest('tier-reads', member.node.id);
          return {
            key: member.node.id,
            cells: [member.node.name, h(Mark, { state: problem ? 'down' : TIER_MARKS[state] ?? 'down' }, state),
              bytes(used) + (limit ? ` of ${bytes(limit)}` : ''), bytes(disk), reads === null ? '–' : rate(reads / this.hour.window(0).step)],
          };
        }),
      }));
  }

  #events() {
    const { filter } = this.state;
    return h(Section, {
      title: 'Events',
      aside: h(Choice, { label: 'Kind of events', value: filter, choices: Object.keys(FILTERS), onChoose: (one) => this.setState({ filter: one }) }),
    }, h(Paged, {
      key: filter, label: 'Events', size: EVENTS_SHOWN, empty: 'No such events since the nodes started.',
      columns: [{ name: 'time' }, { name: 'kind', wide: true }, { name: 'event' }, { name: 'reported by', wide: true }],
      rows: this.state.events.filter(FILTERS[filter]).map((event, i) => ({
        key: i, cells: [clock(event.millis), event.kind, isOperation(event) ? h('b', {}, event.text) : event.text, event.node],
      })),
    }));
  }
}

/** Returns the events, and the number of connections that the Clients view lists. */
async function slowly() {
  const [found, info] = await Promise.all([events(), optional('INFO', 'clients')]);
  const clients = /^connected_clients:(\d+)/m.exec(info ?? '')?.[1];
  return { events: found, clients: clients === undefined ? undefined : Number(clients) };
}
