import { bytes, duration, percent, rate } from './format.js';

/** @typedef {import('./past.js').Points} Points */

/**
 * Defines the charts of the overview.
 * @param {import('./past.js').Past} past
 * @param {import('./past.js').Window} window
 * @param {string} node an ID, or empty for all nodes
 * @returns {import('./chart.js').Panel[]}
 */
export function panels(past, window, node) {
  const sum = (/** @type {string} */ metric) => past.points(metric, window, node);
  const max = (/** @type {string} */ metric) => past.points(metric, window, node, Math.max);
  const perSecond = (/** @type {string} */ metric) => scaled(sum(metric), 1 / window.step);
  const worst = (/** @type {string} */ title, /** @type {string} */ which) => (node === '' ? `${title}, ${which} node` : title);
  const misses = sum('misses');
  const hitRate = sum('hits').map((hits, i) => (hits || misses[i] ? 100 * (hits ?? 0) / ((hits ?? 0) + (misses[i] ?? 0)) : null));
  const clients = sum('application-clients');
  // A limit of 0 means none.
  const maxmemory = past.points('maxmemory-bytes', window, node, (a, b) => Math.min(a || b, b || a));
  const [tierUsed, tierLimit] = [max('tier-used-bytes'), max('tier-max-bytes')];
  // With a disk tier, the memory normally stays near maxmemory, which is then not drawn as a threshold.
  const tiered = Boolean(tierLimit.findLast((point) => point !== null));
  return [
    { title: 'Commands per second', show: rate, least: 4, series: [{ name: 'executed', points: sum('commands') }] },
    {
      title: worst('Latency', 'slowest'), show: duration, least: 10_000, logarithmic: true,
      series: [{ name: 'p99', points: max('p99-micros') }, { name: 'p50', points: max('p50-micros') }],
    },
    {
      title: 'Errors per second', show: rate,
      series: [{ name: 'to clients', points: perSecond('errors') }, { name: 'to proxies and nodes', points: perSecond('link-errors') }],
    },
    {
      title: worst('Memory', 'fullest'), show: bytes, least: 1024,
      series: [{ name: 'used', points: max('used-bytes') }, ...limit('maxmemory', maxmemory).map((series) => ({ ...series, limit: !tiered }))],
    },
    ...([...tierUsed, ...tierLimit].some(Boolean) ? [
      {
        title: worst('Disk tier', 'fullest'), show: bytes, least: 1024,
        series: [{ name: 'used', points: tierUsed }, ...limit('tier-max-bytes', tierLimit)],
      },
      { title: 'Cold reads per second', show: rate, least: 4, series: [{ name: 'from the disk tier', points: perSecond('tier-reads') }] },
    ] : []),
    {
      title: worst('Free disk space', 'fullest'), show: bytes, least: 1024,
      series: [{ name: 'free', points: past.points('disk-free-bytes', window, node, Math.min) }, ...limit('reserve', max('disk-reserve-bytes'))],
    },
    { title: worst('CPU', 'busiest'), show: percent, least: 20, series: [{ name: 'of one core', points: scaled(max('cpu-millis'), 0.1) }] },
    { title: 'Hit rate', show: percent, least: 100, series: [{ name: 'of key lookups', points: hitRate }] },
    {
      title: 'Keys removed per second', show: rate,
      series: [{ name: 'evicted', points: perSecond('evictions') }, { name: 'expired', points: perSecond('expirations') }],
    },
    {
      title: 'Connections to nodes', show: rate, least: 4,
      series: [{ name: 'from clients', points: clients },
        { name: 'from proxies and nodes', points: sum('clients').map((all, i) => (all === null ? null : Math.max(0, all - (clients[i] ?? 0)))) }],
    },
  ];
}

/** @param {Points} points @param {number} factor */
function scaled(points, factor) {
  return points.map((point) => (point === null ? null : point * factor));
}

/** Returns a threshold, unless it is never set. @param {string} name @param {Points} points */
function limit(name, points) {
  return points.some(Boolean) ? [{ name, points: points.map((point) => point || null), limit: true }] : [];
}
