import { Component, h } from '../lib/preact.module.js';
import { fromAddress, text, toAddress } from '../bytes.js';
import { count } from '../format.js';
import { SKETCHES } from '../kinds.js';
import { Choice, Problem, Search, Section } from '../parts.js';
import { plain } from '../resp.js';
import { call } from '../session.js';
import { Key } from './key.js';
import { Tree } from './tree.js';

/** @typedef {import('./tree.js').Found} Found */

const FOUND_MAX = 5000;
const SCANNED = 1000;
/** A search stops after this time and offers to continue. */
const PATIENCE_MILLIS = 1500;
const ORDER = new Intl.Collator('en', { numeric: true });
const TYPES = ['string', 'hash', 'list', 'set', 'zset', 'stream', 'array', 'ReJSON-RL', 'TSDB-TYPE', ...Object.keys(SKETCHES)];

export class Keys extends Component {
  /**
   * @type {{pattern: string, type: string, keys: Found[], cursor: string, busy: boolean, error?: Error | null, make: string, flat: boolean,
   *   edits: number}} edits: counts the changes of the selected key
   */
  state = { pattern: '', type: '', keys: [], cursor: '0', busy: false, make: '', flat: false, edits: 0 };
  /** The number of the latest search. Results of older searches are discarded. */
  turn = 0;

  componentDidMount() {
    this.componentDidUpdate({ about: '' });
    if (this.turn === 0) {
      void this.find();
    }
  }

  /** The URL may name a key prefix: "?user:". @param {{about: string}} before */
  componentDidUpdate(before) {
    const { about } = this.props;
    if (about !== before.about && about.startsWith('?')) {
      const name = text(fromAddress(about.slice(1)));
      this.setState({ pattern: name === null ? '' : `${name.replace(/[*?[\]\\]/g, '\\$&')}*`, type: '' }, this.find);
    }
  }

  /** @param {Event} [event] */
  find = async (event) => {
    event?.preventDefault();
    this.setState({ keys: [], cursor: '0' });
    await this.more('0', []);
  };

  /** @param {string} from @param {Found[]} known */
  async more(from, known) {
    const turn = ++this.turn;
    const { pattern, type } = this.state;
    const until = performance.now() + PATIENCE_MILLIS;
    const wanted = pattern === '' ? '*' : /[*?[\\]/.test(pattern) ? pattern : `*${pattern}*`;
    let cursor = from;
    // SCAN may return a key twice.
    const keys = new Map(known.map((key) => [key.id, key]));
    this.setState({ busy: true, error: null });
    try {
      do {
        const [next, names] = await call('SCAN', cursor, 'MATCH', wanted, 'COUNT', SCANNED, ...(type ? ['TYPE', type] : []));
        for (const name of names) {
          const id = toAddress(name);
          keys.set(id, { id, name });
        }
        cursor = plain(next);
      } while (cursor !== '0' && keys.size < known.length + FOUND_MAX && performance.now() < until && turn === this.turn);
    } catch (error) {
      this.setState({ error: /** @type {Error} */ (error) });
    }
    if (turn === this.turn) {
      this.setState({ busy: false, keys: [...keys.values()].sort((a, b) => ORDER.compare(a.id, b.id)), cursor });
    }
  }

  render() {
    const { pattern, type, keys, cursor, busy, error, make, flat, edits } = this.state;
    const { about, changes } = this.props;
    const open = about === '' || about.startsWith('?') ? null : fromAddress(about);
    return h('div', { class: `split ${open ? 'opened' : ''}` }, h(Section, {
      title: 'Keys',
      aside: h('label', { class: 'switch' },
        h('input', { type: 'checkbox', checked: !flat, onChange: () => this.setState({ flat: !flat }) }), 'Group by prefix'),
    },
      h('form', { class: 'line', role: 'search', onSubmit: this.find },
        h('div', { class: 'grows' }, h(Search, {
          label: 'Find keys', hint: 'user:* or part of a name', value: pattern, onInput: (typed) => this.setState({ pattern: typed }),
        })),
        h(Choice, { label: 'Type', any: 'any type', choices: TYPES, value: type, onChoose: (one) => this.setState({ type: one }, this.find) }),
        h('button', {}, 'Find')),
      h(Problem, { error }),
      keys.length === 0 ? null : h(Tree, { keys, flat, edits, selected: open === null ? '' : toAddress(open) }),
      h('p', { class: 'quiet', role: 'status' }, busy ? 'Searching' : found(keys.length, cursor !== '0'),
        cursor === '0' || busy ? null : h('button', { onClick: () => this.more(cursor, keys) }, 'Find more')),
      !changes ? null : h('form', {
        class: 'line', onSubmit: (/** @type {Event} */ event) => {
          event.preventDefault();
          location.hash = `#/keys/${toAddress(new TextEncoder().encode(make))}`;
        },
      }, h('div', { class: 'grows' }, h(Search, { type: 'text', label: 'Name of a new key', value: make, onInput: (typed) => this.setState({ make: typed }) })),
      h('button', { disabled: make === '' }, 'Add key'))),
    open === null ? h('p', { class: 'quiet hint' }, 'Select a key to see its value.')
      : h(Key, { key: about, name: open, changes, onGone: this.find, onEdit: () => this.setState({ edits: edits + 1 }) }));
  }
}

/** @param {number} number @param {boolean} more whether the scan is incomplete */
function found(number, more) {
  return more ? `${count(number)} found so far. ` : number === 0 ? 'No matching keys.' : `${count(number)} found.`;
}
