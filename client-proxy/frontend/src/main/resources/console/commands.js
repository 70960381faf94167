import { plain } from './resp.js';

/**
 * Command metadata from the server.
 * @typedef {{name: string, summary: string, syntax: string, reads: boolean}} Command
 */

/** Commands that modify nothing but lack the readonly flag. */
const READERS = new Set(['ping', 'echo', 'hello', 'auth', 'select', 'info', 'time', 'role', 'lastsave', 'wait', 'lolwut',
  'acl cat', 'acl dryrun', 'acl getuser', 'acl help', 'acl list', 'acl log', 'acl users', 'acl whoami',
  'balsa at', 'balsa backups', 'balsa digest', 'balsa events', 'balsa help', 'balsa history', 'balsa keys', 'balsa slow', 'balsa status',
  'client getname', 'client id', 'client info', 'client list', 'client setname', 'cluster countkeysinslot', 'cluster info',
  'cluster keyslot', 'cluster links', 'cluster myid', 'cluster nodes', 'cluster shards', 'cluster slots', 'command',
  'command count', 'command docs', 'command getkeys', 'command info', 'command list', 'config get', 'function list',
  'ft.cursor', 'ft.info', 'function stats', 'latency doctor', 'latency histogram', 'latency history', 'latency latest', 'memory doctor',
  'memory stats', 'pubsub channels', 'pubsub numpat', 'pubsub numsub', 'script exists', 'slowlog get', 'slowlog len',
  'multi', 'exec', 'discard', 'watch', 'unwatch']);

/**
 * All commands and subcommands, by name.
 * @param {import('./link.js').Link} link
 * @returns {Promise<Map<string, Command>>}
 */
export async function learn(link) {
  const [docs, table] = await Promise.all([link.call('COMMAND', 'DOCS'), link.call('COMMAND')]);
  /** @type {Map<string, Command>} */
  const commands = new Map();
  const read = readOnly(plain(table), new Set());
  /** @param {Record<string, any>} entries */
  const add = (entries) => Object.entries(entries).forEach(([key, doc]) => {
    const name = key.replace('|', ' ');
    if (doc.subcommands === undefined) {
      commands.set(name, { name, summary: doc.summary, syntax: syntax(doc.arguments ?? []), reads: read.has(key) || READERS.has(name) });
    } else {
      add(doc.subcommands);
    }
  });
  add(plain(docs));
  return new Map([...commands].sort());
}

/** @param {any[]} table @param {Set<string>} names */
function readOnly(table, names) {
  for (const [name, , flags, , , , , , , subcommands] of table) {
    if (flags.includes('readonly')) {
      names.add(name);
    }
    readOnly(subcommands ?? [], names);
  }
  return names;
}

/** Finds the command that a line starts with, ignoring its arguments. @param {Map<string, Command>} commands @param {string} line */
export function find(commands, line) {
  const [first = '', second = ''] = line.trim().toLowerCase().split(/\s+/);
  return commands.get(`${first} ${second}`) ?? commands.get(first);
}

/** Formats arguments as the Redis manual does: [] is optional, | separates alternatives. @param {any[]} given @returns {string} */
function syntax(given) {
  return given.map((argument) => {
    const token = argument.token === undefined ? '' : argument.token || '""';
    const inner = argument.type === 'pure-token' ? ''
      : argument.type === 'oneof' ? argument.arguments.map((/** @type {any} */ one) => syntax([one])).join(' | ')
      : argument.type === 'block' ? syntax(argument.arguments) : argument.display_text ?? argument.name;
    const whole = [token, inner].filter(Boolean).join(' ');
    const flags = argument.flags ?? [];
    const repeated = flags.includes('multiple') ? `${whole} [${whole} ...]` : whole;
    return flags.includes('optional') ? `[${repeated}]` : argument.type === 'oneof' ? `<${repeated}>` : repeated;
  }).join(' ');
}
