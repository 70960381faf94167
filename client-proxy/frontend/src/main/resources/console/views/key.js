import { Component, h } from '../lib/preact.module.js';
import { escaped } from '../bytes.js';
import { EDITED_MAX_BYTES, Editor } from '../editor.js';
import { bytes, many, span } from '../format.js';
import { KINDS, SKETCHES } from '../kinds.js';
import { Bytes, Problem, Search, Section, Sure, Table, Value } from '../parts.js';
import { plain } from '../resp.js';
import { call, callIfUnchanged } from '../session.js';
import { Document, Sketch } from './modules.js';
import { TimeSeries } from './series.js';
import { ConsumerGroups, EntryId } from './stream.js';

const PIECE_BYTES = 1 << 20;
const ENCODER = new TextEncoder();

/** The detail view of a key of any type. */
export class Key extends Component {
  /**
   * @type {{type: string, ttl: number, size: number, memory: number, value: Uint8Array, rows: Uint8Array[][], next: string,
   *   error: Error | null, edited: Uint8Array[] | null, deadline: string, looks: number}} edited: the element being edited
   */
  state = {
    type: '', ttl: -1, size: 0, memory: 0, value: new Uint8Array(), rows: [], next: '', error: null, edited: null, deadline: '', looks: 0,
  };

  componentDidMount() {
    void this.look();
  }

  look = async () => {
    const name = this.props.name;
    try {
      const [type, ttl, memory] = await Promise.all([call('TYPE', name), call('TTL', name), call('MEMORY', 'USAGE', name).catch(() => 0)]);
      const kind = KINDS[type];
      const size = kind === undefined && type !== 'string' ? 0 : await call(kind?.size ?? 'STRLEN', name);
      const value = type === 'string' ? await call('GETRANGE', name, 0, EDITED_MAX_BYTES - 1) : new Uint8Array();
      const page = kind === undefined ? { rows: [], next: '' } : await kind.read(call, name, '');
      this.setState({ type, ttl, memory, size, value, ...page, error: null, looks: this.state.looks + 1 });
    } catch (error) {
      this.setState({ error: /** @type {Error} */ (error) });
    }
  };

  more = async () => {
    const page = await KINDS[this.state.type].read(call, this.props.name, this.state.next);
    this.setState({ rows: [...this.state.rows, ...page.rows], next: page.next });
  };

  /** @param {(string | number | Uint8Array)[]} command @param {Parameters<typeof callIfUnchanged>[1]} [seen] */
  async change(command, seen) {
    try {
      await (seen === undefined ? call(...command) : callIfUnchanged(command, seen));
      this.setState({ edited: null, deadline: '' });
      this.props.onEdit();
      await this.look();
    } catch (error) {
      this.setState({ error: /** @type {Error} */ (error) });
    }
  }

  /** Downloads the whole value as a file, reading it in chunks. */
  save = async () => {
    const pieces = [];
    for (let at = 0; at < this.state.size; at += PIECE_BYTES) {
      pieces.push(await call('GETRANGE', this.props.name, at, at + PIECE_BYTES - 1));
    }
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob(pieces));
    link.download = plain(this.props.name).replace(/[^\w.-]+/g, '_');
    link.click();
    URL.revokeObjectURL(link.href);
  };

  render() {
    const { type, ttl, size, memory, error } = this.state;
    const { name, changes } = this.props;
    if (type === 'none') {
      return h(Section, { title: h(Bytes, { value: name }) }, h('p', { class: 'quiet' }, 'The key does not exist.'),
        changes ? h(Editor, {
          label: 'Value', value: new Uint8Array(), action: 'Save as string',
          onSave: (/** @type {Uint8Array} */ value) => this.change(['SET', name, value]),
        }) : null);
    }
    return type === '' ? h('section', {}, h(Problem, { error })) : h(Section, {
      title: h(Bytes, { value: name }), aside: h('a', { href: '#/keys', class: 'back' }, 'All keys'),
    }, h('p', { class: 'quiet' }, [type, type === 'string' ? bytes(size) : type in KINDS ? many(size, 'element') : '',
      memory ? `${bytes(memory)} in memory` : '',
      ttl < 0 ? 'no expiry' : `expires in ${span(ttl)}`].filter(Boolean).join(' · ')),
    h(Problem, { error }), this.#value(), changes ? this.#actions() : null);
  }

  #value() {
    const { type, looks } = this.state;
    const { name, changes } = this.props;
    return type === 'string' ? this.#string()
      : type === 'ReJSON-RL' ? h(Document, { name, changes, looks, onChange: this.change.bind(this) })
        : type === 'TSDB-TYPE' ? h(TimeSeries, { name })
          : type in SKETCHES ? h(Sketch, { name, type }) : this.#elements();
  }

  #string() {
    const { value, size, looks } = this.state;
    const part = size > value.length;
    return [h(Editor, {
      key: looks, label: 'Value', value, action: 'Save', readOnly: !this.props.changes || part,
      onSave: (/** @type {Uint8Array} */ news) => this.change(['SET', this.props.name, news, 'KEEPTTL'], { read: ['GET', this.props.name], value }),
    }), part ? h('p', { class: 'quiet' }, `The first ${bytes(value.length)} are shown.`) : null,
    h('p', { class: 'line' }, h('button', { onClick: this.save }, 'Download'))];
  }

  #elements() {
    const { type, rows, next, edited } = this.state;
    const { name, changes } = this.props;
    const kind = KINDS[type];
    if (kind === undefined) {
      return h('p', {}, 'The console cannot display this type.');
    }
    const { put, drop } = kind;
    return [type === 'stream' ? [h(ConsumerGroups, { name, changes }), h('h3', {}, 'Entries, newest first')] : null, h(Table, {
      label: 'Elements',
      columns: [...kind.columns.map((column) => ({ name: column })), ...(changes ? [{ name: 'actions', hidden: true }] : [])],
      rows: rows.map((row, i) => ({
        key: i,
        cells: [...(type === 'stream' ? [h(EntryId, { id: row[0] }), fields(row.slice(1))] : row.map((value) => h(Value, { value }))),
          ...(changes ? [h('span', { class: 'actions' },
            put && kind.columns.length > 1 ? h('button', { onClick: () => this.setState({ edited: row }) }, 'Edit') : null,
            drop ? h(Sure, { name: 'Remove', onSure: () => this.change(drop(name, row)) }) : null)] : [])],
      })),
    }), next ? h('p', {}, h('button', { onClick: this.more }, 'Show more')) : null,
    changes && put ? h(Element, {
      key: edited === null ? `new ${this.state.looks}` : edited.map(escaped).join(' '), columns: kind.columns, row: edited,
      onSave: (/** @type {Uint8Array[]} */ row) => this.change(put(name, row)), onCancel: () => this.setState({ edited: null }),
    }) : null];
  }

  #actions() {
    const { deadline, ttl } = this.state;
    const { name, onGone } = this.props;
    return h('form', {
      class: 'line foot', onSubmit: (/** @type {Event} */ event) => {
        event.preventDefault();
        void this.change(['EXPIRE', name, deadline]);
      },
    }, h(Search, { type: 'text', label: 'TTL in seconds', value: deadline, onInput: (seconds) => this.setState({ deadline: seconds }) }),
    h('button', { disabled: !/^\d+$/.test(deadline) }, 'Set TTL'),
    ttl < 0 ? null : h('button', { type: 'button', onClick: () => this.change(['PERSIST', name]) }, 'Remove TTL'),
    h('span', { class: 'grows' }), h(Sure, { name: 'Delete key', onSure: () => this.change(['DEL', name]).then(onGone) }));
  }
}

/** @param {Uint8Array[]} given */
function fields(given) {
  return given.map((value, i) => (i % 2 === 1 ? null
    : h('div', { class: 'field' }, h('span', { class: 'quiet' }, h(Bytes, { value })), h(Value, { value: given[i + 1] }))));
}

/** Adds an element, or edits the value of an existing one. */
class Element extends Component {
  /** @type {{first: string}} */
  state = { first: '' };

  render() {
    /** @type {{columns: string[], row: Uint8Array[] | null, onSave: (row: Uint8Array[]) => void, onCancel: () => void}} */
    const { columns, row, onSave, onCancel } = this.props;
    const named = columns.length > 1 && columns[0] !== 'index';
    const first = row?.[0] ?? (named ? ENCODER.encode(this.state.first) : new Uint8Array());
    return h('div', { class: 'element' },
      h('h3', {}, row === null ? `Add a ${named || columns.length === 1 ? columns[0] : columns[1]}` : ['Edit ', h(Bytes, { value: row[0] })]),
      row === null && named ? h(Search, {
        type: 'text', label: `New ${columns[0]}`, value: this.state.first, onInput: (name) => this.setState({ first: name }),
      }) : null,
      h(Editor, {
        label: columns.length > 1 ? columns[1] : columns[0], value: row?.[1] ?? new Uint8Array(), action: row === null ? 'Add' : 'Save',
        onSave: (/** @type {Uint8Array} */ value) => onSave(columns.length > 1 ? [first, value] : [value]), onCancel: row === null ? null : onCancel,
      }));
  }
}
