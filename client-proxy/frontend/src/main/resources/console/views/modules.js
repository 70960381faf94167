import { Component, h } from '../lib/preact.module.js';
import { EDITED_MAX_BYTES, Editor } from '../editor.js';
import { bytes } from '../format.js';
import { SKETCHES } from '../kinds.js';
import { Problem, Search, Sure, Table, Value } from '../parts.js';
import { plain } from '../resp.js';
import { call } from '../session.js';

const ENCODER = new TextEncoder();

/** Shows and edits the value at one path of a JSON document. */
export class Document extends Component {
  /** @type {{typed: string, path: string, value: Uint8Array | null, seen?: object, note: string, error: Error | null, looks: number}} */
  state = { typed: '$', path: '$', value: null, note: '', error: null, looks: 0 };

  componentDidMount() {
    void this.look('$');
  }

  /** @param {{looks: number}} before */
  componentDidUpdate(before) {
    if (before.looks !== this.props.looks) {
      void this.look(this.state.path);
    }
  }

  /** @param {string} typed */
  async look(typed) {
    const { name } = this.props;
    const path = typed.startsWith('$') ? typed : `$.${typed.replace(/^\./, '')}`;
    try {
      /** @type {number[]} */
      const sizes = await call('JSON.DEBUG', 'MEMORY', name, path);
      const note = sizes.length > 1 ? `The path selects ${sizes.length} values. Narrow it to one.`
        : sizes[0] > EDITED_MAX_BYTES ? `The value has ${bytes(sizes[0])}. Enter the path of a part, such as $.name or $[0].` : '';
      // The reply is an array of the matches. Its brackets are cut off, because parsing would round large numbers.
      const read = ['JSON.GET', name, 'INDENT', '  ', 'NEWLINE', '\n', 'SPACE', ' ', path];
      const all = note === '' ? await call(...read) : null;
      const value = all === null ? null : ENCODER.encode(new TextDecoder().decode(all).slice(1, -1).replaceAll('\n  ', '\n').trim());
      this.setState({ path, value, seen: { read, value: all }, note, error: null, looks: this.state.looks + 1 });
    } catch (error) {
      this.setState({ error: /** @type {Error} */ (error) });
    }
  }

  render() {
    const { typed, path, value, note, error, looks } = this.state;
    const { name, changes, onChange } = this.props;
    return [h('form', {
      class: 'line', onSubmit: (/** @type {Event} */ event) => {
        event.preventDefault();
        void this.look(typed);
      },
    }, h(Search, { type: 'text', label: 'JSON path', value: typed, onInput: (text) => this.setState({ typed: text }) }), h('button', {}, 'Show'),
    changes && path !== '$' && value?.length ? h(Sure, { name: 'Remove value', onSure: () => onChange(['JSON.DEL', name, path]) }) : null),
    h(Problem, { error }), note || value?.length === 0 ? h('p', { class: 'quiet' }, note || 'The path selects no value.') : null,
    value === null ? null : h(Editor, {
      key: looks, label: 'JSON value', value, action: 'Save', readOnly: !changes,
      onSave: (/** @type {Uint8Array} */ json) => onChange(['JSON.MSET', name, path, json], this.state.seen),
    })];
  }
}

/** Shows the dimensions of a filter or a sketch, and the items of a Top-K. */
export class Sketch extends Component {
  /** @type {{facts: [string, any][], top: any[], error: Error | null}} */
  state = { facts: [], top: [], error: null };

  async componentDidMount() {
    const { name, type } = this.props;
    try {
      const info = await call(SKETCHES[type], name);
      this.setState({
        facts: Object.entries(plain(info)), top: type === 'TopK-TYPE' ? await call('TOPK.LIST', name, 'WITHCOUNT') : [],
      });
    } catch (error) {
      this.setState({ error: /** @type {Error} */ (error) });
    }
  }

  render() {
    const { facts, top, error } = this.state;
    return [h(Problem, { error }), h(Table, {
      label: 'Dimensions', columns: [{ name: 'property' }, { name: 'value' }],
      rows: facts.map(([property, value]) => ({ key: property, cells: [property, value === null ? 'none' : String(value)] })),
    }), top.length === 0 ? null : h(Table, {
      label: 'Most frequent items', columns: [{ name: 'item' }, { name: 'count' }],
      rows: top.flatMap((item, i) => (i % 2 === 1 ? [] : [{ key: i, cells: [h(Value, { value: item }), String(top[i + 1])] }])),
    })];
  }
}
