import { h } from '../lib/preact.module.js';
import { text, toAddress } from '../bytes.js';
import { dataSet, members } from '../cluster.js';
import { bytes, count, many, span } from '../format.js';
import { Bar, Bytes, Live, Problem, Section, Table } from '../parts.js';
import { RespError, plain } from '../resp.js';
import { everywhere } from '../session.js';
import { Databases } from './databases.js';

const PREFIXES_MAX = 300;
const SHOWN_MAX = 40;

/**
 * @typedef {{id: string, name: Uint8Array, keys: number, bytes: number, lasting: number}} Prefix id: the name, encoded for a URL
 * @typedef {{name: Uint8Array, database: number, type: string, bytes: number}} Large
 * @typedef {{keys: number, counted: number, bytes: number, millis: number, missing: number, prefixes: Prefix[], largest: Large[]}} Counts
 */

/** Memory usage by key prefix. The server collects the statistics in the background; this view only reads them. */
export class Memory extends Live {
  every = 5000;
  /** @type {{counts?: Counts, total?: number, error?: Error, open: Set<string>, all: boolean}} open: the expanded prefixes */
  state = { open: new Set(), all: false };

  async load() {
    const [replies, all] = await Promise.all([everywhere('BALSA', 'KEYS', PREFIXES_MAX), members()]);
    const said = replies.map(({ reply }) => reply);
    const refused = said.find((reply) => reply instanceof RespError);
    const counts = said.filter((reply) => !(reply instanceof Error)).map(read);
    if (counts.length === 0 && refused !== undefined) {
      throw refused;
    }
    return { counts: sum(counts), total: dataSet(all).bytes };
  }

  /** @param {string} id */
  toggle(id) {
    const open = new Set(this.state.open);
    if (!open.delete(id)) {
      open.add(id);
    }
    this.setState({ open });
  }

  render() {
    const { counts, total = 0, error, all } = this.state;
    if (counts === undefined) {
      return h(Problem, { error });
    }
    const rows = this.#rows(counts.prefixes.filter((prefix) => prefix.keys > 1));
    const folds = rows.some((row) => row.parts > 0);
    return h('div', {}, h(Problem, { error }), h(Section, { title: 'Memory' },
      h('p', {}, `The data set takes ${bytes(total)}`, total < counts.bytes ? '.'
        : `: ${bytes(counts.bytes)} in ${many(counts.keys, 'key')}, and ${bytes(total - counts.bytes)} in hash tables and other overhead.`,
      h('span', { class: 'quiet' }, ` ${how(counts)}`)),
      h(Table, {
        label: 'Memory by key prefix',
        empty: 'No keys share a prefix.',
        columns: [{ name: 'prefix' }, { name: 'memory', number: true }, { name: 'share', wide: true }, { name: 'keys', number: true },
          { name: 'average', number: true, wide: true }, { name: 'without TTL', number: true, wide: true }],
        rows: (all ? rows : rows.slice(0, SHOWN_MAX)).map(({ prefix, depth, parts }) => ({
          key: prefix.id,
          cells: [this.#name(prefix, depth, folds ? parts : -1), bytes(prefix.bytes),
            h(Bar, { parts: [{ name: 'of all memory', size: prefix.bytes }], whole: counts.bytes }), count(prefix.keys),
            bytes(prefix.bytes / (prefix.keys || 1)), `${Math.round(100 * prefix.lasting / (prefix.keys || 1))} %`],
        })),
      }),
      all || rows.length <= SHOWN_MAX ? null : h('button', { class: 'later', onClick: () => this.setState({ all: true }) }, `Show all ${rows.length}`)),
    h(Databases, {}),
    counts.largest.length === 0 ? null : h(Section, { title: 'Largest keys' }, h(Table, {
      label: 'Largest keys',
      columns: [{ name: 'key' }, { name: 'type' }, { name: 'memory', number: true }],
      rows: counts.largest.map((key) => ({
        key: `${key.database} ${toAddress(key.name)}`,
        cells: [key.database === 0 ? h('a', { href: `#/keys/${toAddress(key.name)}` }, h(Bytes, { value: key.name, most: 80 }))
          : [h(Bytes, { value: key.name, most: 80 }), h('span', { class: 'quiet' }, ` in database ${key.database}`)], key.type, bytes(key.bytes)],
      })),
    })));
  }

  /** @param {Prefix} prefix @param {number} depth @param {number} parts -1: no prefix has any */
  #name(prefix, depth, parts) {
    const open = this.state.open.has(prefix.id);
    const label = `${open ? 'Hide' : 'Show'} ${many(parts, 'part')} of ${text(prefix.name) ?? prefix.id}`;
    return h('span', { class: `prefix depth${depth}` },
      parts < 0 ? null : parts === 0 ? h('span', { class: 'fold' }) : h('button', {
        class: 'plain fold', 'aria-expanded': open, 'aria-label': label, onClick: () => this.toggle(prefix.id),
      }, open ? '▾' : '▸'),
      h('a', { href: `#/keys/?${prefix.id}`, title: 'Show these keys' }, h(Bytes, { value: prefix.name, most: 80 })));
  }

  /** Returns the rows in tree order, without the children of collapsed prefixes. @param {Prefix[]} prefixes */
  #rows(prefixes) {
    /** @type {Map<string, Prefix[]>} */
    const below = new Map();
    for (const prefix of prefixes) {
      const above = prefixes.filter((one) => one !== prefix && prefix.id.startsWith(one.id)).sort((a, b) => b.id.length - a.id.length)[0];
      below.set(above?.id ?? '', [...below.get(above?.id ?? '') ?? [], prefix]);
    }
    /** @type {{prefix: Prefix, depth: number, parts: number}[]} */
    const rows = [];
    const add = (/** @type {string} */ id, /** @type {number} */ depth) => (below.get(id) ?? []).forEach((prefix) => {
      rows.push({ prefix, depth, parts: below.get(prefix.id)?.length ?? 0 });
      if (this.state.open.has(prefix.id)) {
        add(prefix.id, depth + 1);
      }
    });
    add('', 0);
    return rows;
  }
}

/** Describes the accuracy of the statistics. @param {Counts} counts */
function how(counts) {
  const ago = span(Math.max(0, Math.round((Date.now() - counts.millis) / 1000)));
  const missing = counts.missing > 0 ? ` There are too many prefixes to track, so each may be undercounted by up to ${bytes(counts.missing)}.` : '';
  return (counts.counted >= counts.keys ? `Counted ${ago} ago.` : `Estimated from ${count(counts.counted)} keys; the count is in progress.`) + missing;
}

/** @param {import('../resp.js').Pairs} reply @returns {Counts} */
function read(reply) {
  const fields = Object.fromEntries(reply.entries.map(([name, value]) => [plain(name), value]));
  return {
    keys: fields.keys, counted: fields.counted, bytes: fields.bytes, millis: fields.millis, missing: fields['missing-bytes'],
    prefixes: fields.prefixes.map((/** @type {any[]} */ [name, keys, size, lasting]) => ({ id: toAddress(name), name, keys, bytes: size, lasting })),
    largest: fields.largest.map((/** @type {any[]} */ [name, database, type, size]) => ({ name, database, type: plain(type), bytes: size })),
  };
}

/** Sums the statistics of all nodes. Each node reports the groups that it leads. @param {Counts[]} parts @returns {Counts} */
function sum(parts) {
  /** @type {Map<string, Prefix>} */
  const prefixes = new Map();
  for (const prefix of parts.flatMap((part) => part.prefixes)) {
    const known = prefixes.get(prefix.id);
    prefixes.set(prefix.id, known === undefined ? prefix
      : { ...known, keys: known.keys + prefix.keys, bytes: known.bytes + prefix.bytes, lasting: known.lasting + prefix.lasting });
  }
  const total = (/** @type {(part: Counts) => number} */ figure) => parts.reduce((all, part) => all + figure(part), 0);
  return {
    keys: total((part) => part.keys), counted: total((part) => part.counted), bytes: total((part) => part.bytes), missing: total((part) => part.missing),
    millis: Math.min(...parts.filter((part) => part.keys > 0).map((part) => part.millis), Date.now()),
    prefixes: [...prefixes.values()].sort((a, b) => b.bytes - a.bytes),
    largest: parts.flatMap((part) => part.largest).sort((a, b) => b.bytes - a.bytes).slice(0, 20),
  };
}
