import { h } from '../lib/preact.module.js';
import { words } from '../bytes.js';
import { clock } from '../format.js';
import { Choice, Live, Problem, Search, Section, Sure, Table } from '../parts.js';
import { plain } from '../resp.js';
import { call } from '../session.js';

/** @typedef {{name: string, login: string, rules: string}} User */

export class Users extends Live {
  every = 5000;
  /** @type {{users?: User[], denied?: any[], error?: Error, failed?: Error | null, name: string, rules: string, asked: string, who: string, answer: string}} */
  state = { name: '', rules: '', asked: '', who: 'default', answer: '' };

  async load() {
    const [list, denied] = await Promise.all([call('ACL', 'LIST').then(plain), call('ACL', 'LOG', 20).then(plain, () => [])]);
    return { users: list.map(user), denied };
  }

  /** @param {(string | Uint8Array)[]} command */
  async change(...command) {
    await call('ACL', ...command).then(() => this.setState({ failed: null, name: '', rules: '' }), (failed) => this.setState({ failed }));
    await this.refresh();
  }

  /** @param {Event} event */
  save = (event) => {
    event.preventDefault();
    void this.change('SETUSER', this.state.name, ...words(this.state.rules));
  };

  /** @param {Event} event */
  ask = async (event) => {
    event.preventDefault();
    const reply = await call('ACL', 'DRYRUN', this.state.who, ...words(this.state.asked)).then(plain, (error) => error.message);
    this.setState({ answer: reply === 'OK' ? 'Yes.' : `No: ${reply}` });
  };

  render() {
    const { users, denied, error } = this.state;
    return h('div', {}, h(Problem, { error }), users === undefined ? null : [this.#users(users), this.#question(users),
      h(Section, { title: 'Recent ACL denials' }, h(Table, {
        label: 'Recent ACL denials', empty: 'No denials.',
        columns: [{ name: 'user' }, { name: 'object' }, { name: 'reason' }, { name: 'count', number: true }, { name: 'last seen' }],
        rows: (denied ?? []).map((one) => ({
          key: one['entry-id'] ?? `${one.username} ${one.object}`,
          cells: [one.username, one.object, one.reason, one.count, one['timestamp-last-updated'] ? clock(one['timestamp-last-updated']) : ''],
        })),
      }))]);
  }

  /** @param {User[]} users */
  #users(users) {
    const { name, rules, failed } = this.state;
    const changes = this.props.changes;
    return h(Section, { title: 'Users' }, h(Table, {
      label: 'Users',
      columns: [{ name: 'user' }, { name: 'login' }, { name: 'permissions' }, ...(changes ? [{ name: 'actions', hidden: true }] : [])],
      rows: users.map((one) => ({
        key: one.name,
        cells: [one.name, one.login, h('code', {}, one.rules),
          ...(changes ? [h('span', { class: 'actions' }, h('button', { onClick: () => this.setState({ name: one.name, rules: one.rules }) }, 'Edit'),
            one.name === 'default' ? null : h(Sure, { name: 'Delete', onSure: () => this.change('DELUSER', one.name) }))] : [])],
      })),
    }), !changes ? null : h('form', { class: 'line', onSubmit: this.save },
      h(Search, { type: 'text', label: 'Name', value: name, onInput: (text) => this.setState({ name: text }) }),
      h('div', { class: 'grows' }, h(Search, {
        type: 'text', label: 'Rules', hint: 'on >password ~app:* +@read', value: rules, onInput: (text) => this.setState({ rules: text }),
      })),
      h('button', { class: 'main', disabled: name === '' }, users.some((one) => one.name === name) ? 'Update user' : 'Add user')),
    h(Problem, { error: failed }));
  }

  /** @param {User[]} users */
  #question(users) {
    return h('form', { class: 'line', onSubmit: this.ask }, h('span', {}, 'Can'),
      h(Choice, { label: 'User', value: this.state.who, choices: users.map((one) => one.name), onChoose: (who) => this.setState({ who, answer: '' }) }),
      h('span', {}, 'run'), h('div', { class: 'grows' }, h(Search, {
        type: 'text', label: 'Command', hint: 'get other:1', value: this.state.asked, onInput: (text) => this.setState({ asked: text, answer: '' }),
      })),
      h('button', { disabled: this.state.asked.trim() === '' }, 'Check'), h('output', {}, this.state.answer));
  }
}

/** Parses "user NAME on nopass ~* +@all", omitting password hashes. @param {string} line @returns {User} */
function user(line) {
  const [, name, ...rules] = line.split(' ');
  return {
    name,
    login: !rules.includes('on') ? '✕ disabled' : rules.includes('nopass') ? '◐ no password'
      : rules.some((rule) => rule.startsWith('#')) ? '● password' : '✕ cannot log in',
    rules: rules.filter((rule) => !/^(on|off|nopass|sanitize-payload|#.*)$/.test(rule)).join(' '),
  };
}
