import { Component, h } from '../lib/preact.module.js';
import { Problem, Table } from '../parts.js';
import { plain } from '../resp.js';
import { call } from '../session.js';

const BUCKETS = 300;
const HEIGHT = 100;
/** The periods before the newest sample, in milliseconds. */
const PERIODS = { All: Infinity, Day: 86_400_000, Hour: 3_600_000, Minute: 60_000 };
const NUMBER = new Intl.NumberFormat('en', { maximumSignificantDigits: 5, notation: 'compact' });

/** @typedef {[time: number, min: number, mean: number, max: number]} Bucket */

/** Plots a time series, and shows its settings. */
export class TimeSeries extends Component {
  /** @type {{info: Record<string, any> | null, buckets: Bucket[], period: number, error: Error | null}} */
  state = { info: null, buckets: [], period: Infinity, error: null };

  componentDidMount() {
    void this.look(Infinity);
  }

  /** @param {number} period */
  async look(period) {
    const { name } = this.props;
    try {
      const info = plain(await call('TS.INFO', name));
      const last = Number(info.lastTimestamp);
      const first = Math.max(Number(info.firstTimestamp), last - period);
      const found = await call('TS.RANGE', name, BigInt(first).toString(), info.lastTimestamp.toString(), 'ALIGN', 'start',
        'AGGREGATION', 'min,avg,max', BigInt(Math.ceil((last - first + 1) / BUCKETS)).toString());
      const buckets = found.map((/** @type {any[]} */ row) => row.map(Number)).filter((/** @type {number[]} */ row) => row.every(Number.isFinite));
      this.setState({ info, buckets, period, error: null });
    } catch (error) {
      this.setState({ error: /** @type {Error} */ (error) });
    }
  }

  render() {
    const { info, buckets, period, error } = this.state;
    return [h(Problem, { error }), h('p', { class: 'line' }, Object.entries(PERIODS).map(([name, millis]) => h('button', {
      'aria-pressed': millis === period, onClick: () => this.look(millis),
    }, name))), buckets.length === 0 ? null : h(Plot, { buckets }), info === null ? null : h(Table, {
      label: 'Settings', columns: [{ name: 'property' }, { name: 'value' }],
      rows: facts(info).map(([property, value]) => ({ key: property, cells: [property, String(value)] })),
    })];
  }
}

/** @param {Record<string, any>} info @returns {[string, any][]} */
function facts(info) {
  return [
    ['samples', info.totalSamples],
    ['retention', info.retentionTime ? `${info.retentionTime} ms` : 'unlimited'],
    ['duplicate policy', info.duplicatePolicy],
    ['labels', Object.entries(info.labels).map((pair) => pair.join('=')).join(' ') || 'none'],
    ['source', info.sourceKey ?? 'none'],
    ['rules', Object.entries(info.rules).map(([key, [millis, aggregator]]) => `${aggregator} of ${millis} ms to ${key}`).join('; ') || 'none'],
  ];
}

/** The mean of each bucket as a line, in the band from its minimum to its maximum. @param {{buckets: Bucket[]}} props */
function Plot({ buckets }) {
  const [first, last] = [buckets[0][0], buckets[buckets.length - 1][0]];
  const least = Math.min(...buckets.map((bucket) => bucket[1]));
  const most = Math.max(...buckets.map((bucket) => bucket[3]));
  const points = (/** @type {number} */ column) => buckets.map((bucket) => `${(BUCKETS * (bucket[0] - first) / (last - first || 1)).toFixed(1)} ${
    (HEIGHT * (most === least ? 0.5 : (most - bucket[column]) / (most - least))).toFixed(1)}`);
  return h('figure', { class: 'chart' },
    h('figcaption', {}, h('h3', {}, 'Mean and range'), h('time', {}, `${moment(first)} to ${moment(last)}`)),
    h('div', { class: 'values', 'aria-hidden': 'true' }, [most, least / 2 + most / 2, least].map((tick) => h('span', {}, NUMBER.format(tick)))),
    h('div', { class: 'plot', role: 'img', 'aria-label': `Samples from ${least} to ${most}` },
      h('svg', { viewBox: `0 0 ${BUCKETS} ${HEIGHT}`, preserveAspectRatio: 'none' },
        h('path', { class: 'grid', d: [0, HEIGHT / 2, HEIGHT].map((y) => `M0 ${y}H${BUCKETS}`).join('') }),
        h('g', { class: 'series0' },
          h('path', { class: 'area', d: `M${[...points(3), ...points(1).reverse()].join('L')}Z` }),
          h('path', { d: `M${points(2).join('L')}h0` })))));
}

/** @param {number} millis */
function moment(millis) {
  const date = new Date(millis);
  return Number.isNaN(date.getTime()) ? String(millis) : date.toLocaleString('sv');
}
