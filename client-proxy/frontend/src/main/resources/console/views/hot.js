import { h } from '../lib/preact.module.js';
import { toAddress } from '../bytes.js';
import { bytes, duration } from '../format.js';
import { Bytes, Live, Section, Table } from '../parts.js';
import { plain } from '../resp.js';
import { everywhere, optional } from '../session.js';

const SLOTS_MAX = 10;

/** The results of HOTKEYS and CLUSTER SLOT-STATS. Both cost CPU time, so this view does not turn them on. */
export class Hot extends Live {
  every = 5000;
  /** @type {{fields: Record<string, any>, slots: [number, Record<string, number>][]}} */
  state = { fields: {}, slots: [] };

  async load() {
    const [sessions, setting] = await Promise.all([everywhere('HOTKEYS', 'GET'), optional('CONFIG', 'GET', 'cluster-slot-stats-enabled')]);
    /** @type {Record<string, any>} */
    const fields = {};
    for (const [name, value] of sessions.flatMap(({ reply }) => (Array.isArray(reply) ? reply[0].entries : []))) {
      fields[plain(name)] = [fields[plain(name)] ?? [], value].flat();
    }
    const replies = setting?.['cluster-slot-stats-enabled'] !== 'yes' ? []
      : await everywhere('CLUSTER', 'SLOT-STATS', 'ORDERBY', 'cpu-usec', 'LIMIT', SLOTS_MAX);
    const slots = replies.flatMap(({ reply }) => (Array.isArray(reply) ? plain(reply) : [])).filter(([, of]) => of['cpu-usec'] > 0);
    return { fields, slots: slots.sort((a, b) => b[1]['cpu-usec'] - a[1]['cpu-usec']).slice(0, SLOTS_MAX) };
  }

  render() {
    const { fields, slots } = this.state;
    return [keys('Hot keys by time', fields['by-cpu-time-us'], duration), keys('Hot keys by traffic', fields['by-net-bytes'], bytes),
      slots.length === 0 ? null : h(Section, { title: 'Busiest slots' }, h(Table, {
        label: 'Busiest slots',
        columns: [{ name: 'slot' }, { name: 'time', number: true }, { name: 'received', number: true }, { name: 'sent', number: true }],
        rows: slots.map(([slot, of]) => ({
          key: String(slot),
          cells: [String(slot), duration(of['cpu-usec']), bytes(of['network-bytes-in']), bytes(of['network-bytes-out'])],
        })),
      }))];
  }
}

/** @param {string} title @param {any[] | undefined} pairs keys and weights, alternating @param {(weight: number) => string} show */
function keys(title, pairs, show) {
  const rows = (pairs ?? []).flatMap((key, i, all) => (i % 2 === 0 ? [{ key, weight: all[i + 1] }] : [])).sort((a, b) => b.weight - a.weight);
  return rows.length === 0 ? null : h(Section, { title }, h(Table, {
    label: title,
    columns: [{ name: 'key' }, { name: 'total', number: true }],
    rows: rows.map(({ key, weight }, i) => ({ key: `${i} ${toAddress(key)}`, cells: [h(Bytes, { value: key, most: 80 }), show(weight)] })),
  }));
}
