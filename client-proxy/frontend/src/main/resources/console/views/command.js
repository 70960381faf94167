import { Component, createRef, h } from '../lib/preact.module.js';
import { words } from '../bytes.js';
import { find, learn } from '../commands.js';
import { Bytes, Section } from '../parts.js';
import { Pairs, RespError } from '../resp.js';
import { connect, session } from '../session.js';

const KEPT_MAX = 100;
const ITEMS_MAX = 1000;
/** Destructive commands, which are confirmed by typing their name again. */
const DEAR = /^(flushall|flushdb|swapdb|shutdown|debug|ft\._?drop|(script|function) +flush|(del|unlink) +\S+ +\S)/i;
const OTHERS = /^(subscribe|psubscribe|ssubscribe|monitor)$/i;

/** The commands and their replies, kept until the page is closed. @type {{id: number, line: string, reply: any, millis: number}[]} */
const said = [];
/** @type {import('../link.js').Link | null} */
let own = null;

/** A command line like redis-cli's, on a separate connection, so that MULTI and SELECT do not affect other views. */
export class CommandLine extends Component {
  /** @type {{line: string, commands: Map<string, import('../commands.js').Command>, busy: boolean, back: number, dear: string}} */
  state = { line: '', commands: new Map(), busy: false, back: 0, dear: '' };
  input = createRef();

  async componentDidMount() {
    this.input.current?.focus();
    if (session.link !== null) {
      this.setState({ commands: await learn(session.link).catch(() => new Map()) });
    }
  }

  componentDidUpdate() {
    this.input.current?.scrollIntoView({ block: 'nearest' });
  }

  /** @param {Event} event */
  run = async (event) => {
    event.preventDefault();
    const { dear, busy } = this.state;
    const typed = this.state.line.trim();
    if (typed === '' || busy) {
      return;
    }
    if (session.changes && dear === '' && DEAR.test(typed)) {
      this.setState({ dear: typed, line: '' });
      return;
    }
    if (dear !== '' && typed.toUpperCase() !== name(dear)) {
      this.setState({ dear: '' });
      return;
    }
    const line = dear || typed;
    this.setState({ busy: true, line: '', back: 0, dear: '' });
    const from = performance.now();
    const reply = await this.#answer(line).catch((error) => error);
    said.push({ id: (said.at(-1)?.id ?? 0) + 1, line, reply, millis: performance.now() - from });
    said.splice(0, said.length - KEPT_MAX);
    this.setState({ busy: false }, () => this.input.current?.focus());
  };

  /** @param {string} line */
  async #answer(line) {
    const given = words(line);
    if (OTHERS.test(line.split(/\s/, 1)[0])) {
      throw new Error('The console does not support streaming commands. Use redis-cli.');
    }
    if (!session.changes && find(this.state.commands, line)?.reads !== true) {
      throw new Error('This command may modify data or settings. Turn on "Allow changes" first.');
    }
    if (own === null) {
      const { link, greeted } = connect();
      await greeted;
      link.onClose = () => {
        own = null;
      };
      own = link;
    }
    return own.call(...given);
  }

  /** @param {KeyboardEvent} event */
  key = (event) => {
    const { line, back, commands } = this.state;
    if (event.key === 'Escape') {
      this.setState({ dear: '', line: '' });
    } else if (event.key === 'ArrowUp' || event.key === 'ArrowDown') {
      const to = Math.min(said.length, Math.max(0, back + (event.key === 'ArrowUp' ? 1 : -1)));
      this.setState({ back: to, line: to === 0 ? '' : said[said.length - to].line });
      event.preventDefault();
    } else if (event.key === 'Tab' && !event.shiftKey) {
      const next = matching(commands, line)[0];
      if (next !== undefined && next.name !== line.trim().toLowerCase()) {
        this.setState({ line: `${next.name} ` });
        event.preventDefault();
      }
    }
  };

  render() {
    const { line, busy, commands, dear } = this.state;
    const known = find(commands, line);
    const some = known === undefined || !line.includes(' ') ? matching(commands, line) : [];
    return h(Section, { title: 'Command line' },
      h('ol', { class: 'said', 'aria-live': 'polite' }, said.map((entry) => h('li', { key: entry.id },
        h('div', { class: 'asked' }, h('span', { 'aria-hidden': 'true' }, '> '), entry.line,
          h('span', { class: 'quiet' }, ` ${entry.millis.toFixed(1)} ms`)),
        h(Reply, { value: entry.reply })))),
      h('form', { class: 'prompt', onSubmit: this.run }, h('span', { 'aria-hidden': 'true' }, '>'), h('input', {
        'aria-label': 'Command', value: line, ref: this.input, spellcheck: false, autocomplete: 'off', autocapitalize: 'off',
        readOnly: busy, onKeyDown: this.key, placeholder: busy ? 'waiting for the reply' : 'info server',
        'aria-describedby': 'help',
        onInput: (/** @type {any} */ event) => this.setState({ line: event.currentTarget.value }),
      })),
      h('p', { id: 'help', class: 'help', role: 'status' }, dear !== ''
        ? h('b', {}, `${dear}: this cannot be undone. Type ${name(dear)} to confirm, or press Escape to cancel.`)
        : known !== undefined
        ? [h('code', {}, h('b', {}, known.name.toUpperCase()), ' ', known.syntax), h('br', null), known.summary]
        : some.length > 0 ? ['Tab completes: ', h('code', {}, some.slice(0, 12).map((one) => one.name).join('  '))]
        : 'As in redis-cli: quote arguments with spaces, type \\x00 for a byte, use the arrow keys for history.'));
  }
}

/** @param {string} line */
function name(line) {
  return line.split(/\s/, 1)[0].toUpperCase();
}

/** @param {Map<string, import('../commands.js').Command>} commands @param {string} line */
function matching(commands, line) {
  const begun = line.trimStart().toLowerCase().replace(/\s+/, ' ');
  return begun === '' ? [] : [...commands.values()].filter((command) => command.name.startsWith(begun));
}

/** Renders a reply as redis-cli does. @param {{value: any}} props @returns {any} */
function Reply({ value }) {
  if (value instanceof Error) {
    return h('div', { class: 'problem' }, value instanceof RespError ? '(error) ' : '✕ ', value.message);
  }
  if (value instanceof Uint8Array) {
    return h('div', { class: 'text' }, value.length === 0 ? '""' : h(Bytes, { value, most: 65_536 }));
  }
  if (value instanceof Pairs) {
    return list(value.entries, ([name, item]) => h('div', { class: 'pair' }, h(Reply, { value: name }), h(Reply, { value: item })), '(empty)');
  }
  if (Array.isArray(value)) {
    return list(value, (item) => h(Reply, { value: item }), '(empty)');
  }
  return h('div', {}, value === null ? '(nil)' : typeof value === 'string' ? value : `(${typeof value === 'boolean' ? 'boolean' : 'number'}) ${value}`);
}

/** @template T @param {T[]} items @param {(item: T) => any} show @param {string} empty */
function list(items, show, empty) {
  return items.length === 0 ? h('div', {}, empty) : h('ol', { class: 'items' }, items.slice(0, ITEMS_MAX).map((item, i) => h('li', { key: i }, show(item))),
    items.length > ITEMS_MAX ? h('li', { class: 'quiet' }, `and ${items.length - ITEMS_MAX} more`) : null);
}
