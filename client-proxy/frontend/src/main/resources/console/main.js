import { Component, h, render } from './lib/preact.module.js';
import { RespError } from './resp.js';
import { first, login, logout, session } from './session.js';
import { Backups } from './views/backups.js';
import { Clients } from './views/clients.js';
import { CommandLine } from './views/command.js';
import { Groups } from './views/groups.js';
import { Indexes } from './views/indexes.js';
import { Keys } from './views/keys.js';
import { Login } from './views/login.js';
import { Memory } from './views/memory.js';
import { Overview } from './views/overview.js';
import { Slow } from './views/slow.js';
import { Users } from './views/users.js';

const AGAIN_MILLIS = 1500;

/** @type {Record<string, {name: string, view: any}>} */
const VIEWS = {
  overview: { name: 'Overview', view: Overview },
  groups: { name: 'Groups', view: Groups },
  memory: { name: 'Memory', view: Memory },
  keys: { name: 'Keys', view: Keys },
  indexes: { name: 'Indexes', view: Indexes },
  slow: { name: 'Slow log', view: Slow },
  clients: { name: 'Clients', view: Clients },
  users: { name: 'Users', view: Users },
  backups: { name: 'Backups', view: Backups },
  command: { name: 'Command line', view: CommandLine },
};

/** Parses the view and its argument from the URL fragment. */
function place() {
  const [, view = '', about = ''] = /^#?\/?([a-z]*)\/?(.*)$/.exec(location.hash) ?? [];
  return { view: view in VIEWS ? view : 'overview', about };
}

class App extends Component {
  /** @type {{phase: 'connecting' | 'login' | 'open', problem: string, changes: boolean, view: string, about: string}} */
  state = { phase: 'connecting', problem: '', changes: false, ...place() };

  componentDidMount() {
    addEventListener('hashchange', () => this.setState(place()));
    void this.open(undefined, undefined, first);
  }

  /** @param {string} [name] @param {string} [password] @param {Promise<void>} [opening] */
  open = async (name, password, opening = login(name, password)) => {
    try {
      await opening;
      if (session.link !== null) {
        session.link.onClose = () => {
          this.setState({ phase: 'connecting', problem: 'The connection was lost.' });
          setTimeout(() => this.open(), AGAIN_MILLIS);
        };
      }
      this.setState({ phase: 'open', problem: '' });
    } catch (error) {
      if (error instanceof RespError) {
        this.setState({ phase: 'login', problem: name === undefined ? '' : error.message });
      } else {
        this.setState({ problem: /** @type {Error} */ (error).message });
        setTimeout(() => this.open(), AGAIN_MILLIS);
      }
    }
  };

  leave = () => {
    logout();
    this.setState({ phase: 'login', problem: '' });
  };

  render() {
    const { phase, problem, view, about, changes } = this.state;
    if (phase === 'login') {
      return h(Login, { problem, onLogin: this.open });
    }
    document.title = `${VIEWS[view].name} · Balsa`;
    return [
      h('header', { class: 'top' }, h('a', { class: 'brand', href: '#/overview' }, 'Balsa'),
        h('nav', { 'aria-label': 'Views' }, Object.entries(VIEWS).map(([key, { name }]) => h('a', {
          key, href: `#/${key}`, 'aria-current': key === view ? 'page' : undefined,
          // On a phone, the links do not all fit.
          ref: (/** @type {HTMLElement | null} */ link) => key === view && link?.scrollIntoView({ block: 'nearest', inline: 'nearest' }),
        }, name))),
        h('label', { class: 'switch' }, h('input', {
          type: 'checkbox', role: 'switch', checked: changes,
          onChange: (/** @type {any} */ event) => {
            session.changes = event.currentTarget.checked;
            this.setState({ changes: session.changes });
          },
        }), 'Allow changes'),
        h('button', { class: 'plain', onClick: this.leave, title: 'Log out' }, session.user || 'default')),
      h('main', {}, h('h1', { class: 'unseen' }, VIEWS[view].name), phase === 'connecting' && problem
        ? h('p', { class: 'problem', role: 'status' }, `${problem} Reconnecting.`)
        : h(VIEWS[view].view, { key: view, about, changes })),
    ];
  }
}

render(h(App, {}), document.body);
