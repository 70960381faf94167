import { h } from '../lib/preact.module.js';
import { bytes, count, many, percent } from '../format.js';
import { Bytes, Choice, Live, Paged, Problem, Search, Section, Table } from '../parts.js';
import { call, optional } from '../session.js';
import { plain } from '../resp.js';

const RESULTS_MAX = 100;
const PAGE = 10;
const MEGABYTE = 1 << 20;

export class Indexes extends Live {
  every = 5000;
  /** @type {{indexes?: any[], chosen: string, query: string, result: any, refusal?: Error, error?: Error}} */
  state = { chosen: '', query: '*', result: null };

  async load() {
    const names = await optional('FT._LIST') ?? [];
    const indexes = await Promise.all(names.map((/** @type {string} */ name) => optional('FT.INFO', name)));
    return { indexes: indexes.filter((index) => index !== null) };
  }

  render() {
    const { indexes, error } = this.state;
    return h('div', {}, h(Problem, { error }), indexes === undefined ? null : [h(Section, { title: 'Indexes' }, h(Table, {
      label: 'Indexes', empty: 'No indexes. FT.CREATE creates one.',
      columns: [{ name: 'name' }, { name: 'keys', wide: true }, { name: 'fields', wide: true }, { name: 'documents', number: true },
        { name: 'built', number: true }, { name: 'failures', number: true, wide: true }, { name: 'memory', number: true }],
      rows: indexes.map((index) => ({
        key: index.index_name,
        cells: [index.index_name, `${index.index_definition.key_type} ${index.index_definition.prefixes.join('*, ')}*`,
          index.attributes.map((/** @type {any} */ field) => `${field.attribute} ${field.type}`).join(', '), count(index.num_docs),
          percent(100 * Number(index.percent_indexed)), count(index.hash_indexing_failures), bytes(Math.round(index.total_index_memory_sz_mb * MEGABYTE))],
      })),
    })), indexes.length === 0 ? null : this.#query(indexes.map((index) => index.index_name))]);
  }

  /** @param {string[]} names */
  #query(names) {
    const { query, result, refusal } = this.state;
    const chosen = names.includes(this.state.chosen) ? this.state.chosen : names[0];
    const onSubmit = (/** @type {Event} */ event) => {
      event.preventDefault();
      call('FT.SEARCH', chosen, query, 'LIMIT', 0, RESULTS_MAX, 'DIALECT', 2)
        .then((reply) => this.setState({ result: fields(reply), refusal: null }), (failure) => this.setState({ result: null, refusal: failure }));
    };
    return h(Section, { title: 'Query', aside: result && h('span', { class: 'quiet' }, many(result.total_results, 'result')) },
      h('form', { class: 'tools', onSubmit },
        h(Choice, { label: 'Index', value: chosen, choices: names, onChoose: (one) => this.setState({ chosen: one }) }),
        h(Search, { label: 'Query', value: query, onInput: (typed) => this.setState({ query: typed }) }),
        h('button', {}, 'Search')),
      h(Problem, { error: refusal }),
      result && h(Paged, {
        label: 'Results', size: PAGE, empty: 'No document matches.', columns: [{ name: 'key' }, { name: 'fields' }],
        rows: result.results.map(fields).map((/** @type {any} */ row, /** @type {number} */ i) => ({
          key: i,
          cells: [h(Bytes, { value: row.id }), row.extra_attributes.entries.map((/** @type {Uint8Array[]} */ [name, value]) =>
            h('div', {}, h(Bytes, { value: name }), ': ', h(Bytes, { value })))],
        })),
      }));
  }
}

/**
 * Returns the entries of a map by their names. The values stay bytes, because a document may not be text.
 * @param {import('../resp.js').Pairs} map
 * @returns {any}
 */
function fields(map) {
  return Object.fromEntries(map.entries.map(([name, value]) => [plain(name), value]));
}
