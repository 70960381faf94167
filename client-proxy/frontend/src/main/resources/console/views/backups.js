import { h } from '../lib/preact.module.js';
import { bytes, clock, span } from '../format.js';
import { Live, Problem, Section, Sure, Table } from '../parts.js';
import { RespError, plain } from '../resp.js';
import { call, everywhere, session } from '../session.js';

const SHOWN_MAX = 50;

/**
 * @typedef {{node: import('../session.js').Node, place: string, 'log-millis': number, copying: number, trouble: string,
 *   backups: [string, number, number][], gap?: string, periods?: [number, number][]}} Kept
 *   backups: id, time and size of each; periods: the first and the last moment of each; both newest first
 */

/** The cluster's scheduled backups, and the commands that restore them. */
export class Backups extends Live {
  every = 5000;
  /** @type {{kept?: Kept, settings?: Record<string, string>, error?: Error}} kept: the reply of the node that writes the backups */
  state = {};

  async load() {
    const [said, settings] = await Promise.all([everywhere('BALSA', 'BACKUPS', SHOWN_MAX),
      call('CONFIG', 'GET', 'backup-*').then(plain, () => ({}))]);
    const refused = said.find(({ reply }) => reply instanceof RespError && reply.code === 'NOPERM');
    if (refused !== undefined) {
      throw refused.reply;
    }
    const kept = said.filter(({ reply }) => !(reply instanceof Error)).map(({ node, reply }) => ({ node, ...plain(reply) }));
    return { kept: kept.find((one) => one.place !== ''), settings };
  }

  now = async () => {
    const node = /** @type {Kept} */ (this.state.kept).node;
    await call(...(session.nodes.length > 1 ? ['BALSA', 'AT', node.id] : []), 'BALSA', 'BACKUP').catch((error) => this.setState({ error }));
    await this.refresh();
  };

  render() {
    const { kept, settings, error } = this.state;
    return h('div', {}, h(Problem, { error }), settings === undefined ? null
      : kept !== undefined ? [this.#backups(kept, settings), restoring(kept)]
      : settings['backup-to'] ? h(Section, { title: 'Backups' }, h('p', { role: 'status' }, `No node is writing backups to ${settings['backup-to']} yet.`))
      : none());
  }

  /** @param {Kept} kept @param {Record<string, string>} settings */
  #backups(kept, settings) {
    const newest = kept.backups[0];
    const log = settings['backup-log'] !== 'no';
    return h(Section, {
      title: 'Backups', aside: this.props.changes ? h(Sure, { name: 'Back up now', onSure: this.now }) : null,
    }, kept.trouble ? h('p', { class: 'problem', role: 'alert' }, `✕ Cannot write to ${kept.place}: ${kept.trouble}`) : null,
    kept.gap ? h('p', { class: 'problem', role: 'alert' }, `✕ The backups have a gap: ${kept.gap}`) : null,
    h('dl', { class: 'totals' },
      figure(newest === undefined ? 'none yet' : ago(newest[1]), `latest backup; taken every ${settings['backup-every']}`),
      log ? figure(kept['log-millis'] === 0 ? 'none yet' : ago(kept['log-millis']), 'latest archived change')
        : figure('not archived', 'changes between backups (backup-log is no)'),
      figure(settings['backup-retention'] || 'unlimited', 'retention')),
    h('p', { class: 'later', role: 'status' }, `${kept.copying ? 'A backup is being written' : 'Backups are written'} by ${kept.node.name} to ${kept.place}.`),
    log && kept.periods?.length ? h(Table, {
      label: 'Restorable periods', empty: '',
      columns: [{ name: 'restorable from' }, { name: 'to' }],
      rows: kept.periods.map(([from, to]) => ({ key: `${from}`, cells: [clock(from), clock(to)] })),
    }) : null,
    h(Table, {
      label: 'Backups', empty: 'No backups yet.',
      columns: [{ name: 'time' }, { name: 'size', number: true }, { name: 'id' }],
      rows: kept.backups.map(([id, millis, size]) => ({ key: id, cells: [clock(millis), bytes(size), h('code', {}, id)] })),
    }));
  }
}

/** @param {string} value @param {string} label */
function figure(value, label) {
  return h('div', {}, h('dt', {}, label), h('dd', {}, value));
}

/** @param {number} millis since 1970 */
function ago(millis) {
  return `${span(Math.max(0, Math.round((Date.now() - millis) / 1000)))} ago`;
}

/** Example shell commands for a restore. @param {Kept} kept */
function restoring(kept) {
  const place = /^[\w/:.@-]+$/.test(kept.place) ? kept.place : `'${kept.place.replaceAll('\'', '\'\\\'\'')}'`;
  const moment = new Date(kept.backups[0]?.[1] ?? Date.now()).toISOString();
  return h(Section, { title: 'How to restore' }, h('dl', { class: 'recipes' },
    recipe('Recover the keys that a command deleted', `balsa restore ${place} --before FLUSHALL --into HOST:PORT --missing-only`),
    recipe('Export a point in time as an RDB file for redis-server', `balsa restore ${place} --at ${moment} --rdb then.rdb`),
    recipe('Restore everything into an empty cluster', `balsa restore ${place} --into HOST:PORT`),
    recipe('Verify the latest backup', `balsa backup verify ${place}`)));
}

function none() {
  return h(Section, { title: 'Backups' }, h('p', {}, 'Backups are not configured. Data deleted by FLUSHALL or by an application cannot be recovered.'),
    h('dl', { class: 'recipes' },
      recipe('Enable scheduled backups and archiving of changes', 'CONFIG SET backup-to /backups/prod'),
      recipe('Keep the setting across restarts', 'CONFIG REWRITE'),
      recipe('Or take a single backup from a shell', 'balsa backup now /backups/prod')),
    h('p', { class: 'quiet' }, 'The destination is a directory that every node has at the same path, or s3://bucket/name.'));
}

/** @param {string} what @param {string} command */
function recipe(what, command) {
  return [h('dt', {}, what), h('dd', {}, h('code', {}, command))];
}
