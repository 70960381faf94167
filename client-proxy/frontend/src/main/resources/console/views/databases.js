import { h } from '../lib/preact.module.js';
import { bytes, count } from '../format.js';
import { Bar, Live, Section, Table } from '../parts.js';
import { plain } from '../resp.js';
import { everywhere } from '../session.js';

/** @typedef {{number: number, keys: number, bytes: number, limit: number, policy: string, evicted: number, refused: number}} Database */

/** Memory by database. A limit applies to each node, so a row shows the node on which the database is largest. */
export class Databases extends Live {
  every = 5000;
  /** @type {{databases: Database[]}} */
  state = { databases: [] };

  async load() {
    const replies = (await everywhere('INFO', 'balsa_databases')).filter(({ reply }) => !(reply instanceof Error));
    /** @type {Map<number, Database>} */
    const found = new Map();
    for (const one of replies.flatMap(({ reply }) => read(plain(reply)))) {
      const known = found.get(one.number);
      found.set(one.number, { ...(known !== undefined && known.bytes > one.bytes ? known : one), refused: one.refused + (known?.refused ?? 0) });
    }
    return { databases: [...found.values()].sort((a, b) => a.number - b.number) };
  }

  render() {
    const { databases } = this.state;
    return databases.every((one) => one.number === 0 && one.limit === 0) ? null : h(Section, { title: 'Databases' }, h(Table, {
      label: 'Memory by database',
      columns: [{ name: 'database' }, { name: 'keys', number: true }, { name: 'memory', number: true }, { name: 'limit', number: true },
        { name: 'share', wide: true }, { name: 'policy' }, { name: 'evicted', number: true, wide: true }, { name: 'refused', number: true, wide: true }],
      rows: databases.map((one) => ({
        key: String(one.number),
        cells: [String(one.number), count(one.keys), bytes(one.bytes), one.limit === 0 ? 'none' : bytes(one.limit),
          one.limit === 0 ? '' : h(Bar, { parts: [{ name: 'of its limit', size: Math.min(one.bytes, one.limit) }], whole: one.limit }),
          one.policy, count(one.evicted), count(one.refused)],
      })),
    }));
  }
}

/** @param {string} info @returns {Database[]} */
function read(info) {
  return [...info.matchAll(/^memory_db(\d+):(\S+)/gm)].map(([, number, line]) => {
    const fields = Object.fromEntries(line.split(',').map((field) => field.split('=')));
    return {
      number: Number(number), keys: Number(fields.keys), bytes: Number(fields.bytes), limit: Number(fields.limit), policy: fields.policy,
      evicted: Number(fields.evicted_keys), refused: Number(fields.refused_writes),
    };
  });
}
