import { Link } from './link.js';
import { RespError, plain } from './resp.js';

/**
 * The current user, and the connection that the views share. The password stays in this page's memory.
 * @type {{user: string, link: Link | null, nodes: Node[], changes: boolean}}
 */
export const session = { user: '', link: null, nodes: [], changes: false };

/** @typedef {{id: string, host: string, port: number, name: string}} Node */
/** @typedef {{node: Node, reply: any}} Said a node's reply or error */

/** @type {string[]} */
let credentials = [];
/** True if the user may not query other nodes; avoids repeated ACL denials. */
let alone = false;
/** @type {Set<string>} the optional commands that the user may not run */
const denied = new Set();
/** Resolves when the list of nodes is loaded. */
let known = Promise.resolve();

/**
 * Opens a separate connection as the same user.
 * @returns {{link: Link, greeted: Promise<any>}} link: accepts commands immediately; greeted: rejects if authentication fails
 */
export function connect() {
  const link = new Link();
  const greeted = link.call('HELLO', 3, ...credentials, 'SETNAME', 'console');
  greeted.catch(() => link.close());
  return { link, greeted };
}

/**
 * Opens the shared connection, which accepts commands immediately and pipelines them behind HELLO. Throws the server's
 * error if the credentials are wrong or missing.
 * @param {string} [name] if omitted, the previous credentials are used
 * @param {string} [password]
 */
export async function login(name, password = '') {
  const before = credentials;
  if (name !== undefined) {
    credentials = ['AUTH', name || 'default', password];
  }
  const { link, greeted } = connect();
  const user = link.call('ACL', 'WHOAMI').then(plain, () => name || 'default');
  session.link = link;
  alone = false;
  denied.clear();
  known = learn(link);
  try {
    await greeted;
    session.user = await user;
  } catch (refused) {
    credentials = before;
    session.link = null;
    throw refused;
  }
}

/** The first connection, opened while the rest of the page is still loading. */
export const first = login();
first.catch(() => {});

export function logout() {
  credentials = [];
  session.link?.close();
  session.link = null;
}

/** Loads the list of nodes, which is empty if the user lacks permission. @param {Link} link */
async function learn(link) {
  const status = await link.call('BALSA', 'STATUS').then(plain, () => ({ nodes: [] }));
  session.nodes = status.nodes.map((/** @type {any} */ { id, host, port, name }) => ({ id, host, port, name: name || `${host}:${port}` }));
  session.nodes.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

/**
 * Sends a command on the shared connection; see {@link Link#call}.
 * @param {...(string | number | Uint8Array)} words
 * @returns {Promise<any>}
 */
export function call(...words) {
  return session.link?.call(...words) ?? Promise.reject(new Error('Not connected.'));
}

/** @typedef {(string | number | Uint8Array)[]} Words A command whose first argument is its key. */

/**
 * Runs a write only if a read still returns the value that the user has edited. WATCH needs a connection of its own.
 * @param {Words} write
 * @param {{read: Words, value: Uint8Array}} seen
 */
export async function callIfUnchanged(write, seen) {
  const { link, greeted } = connect();
  try {
    const [, , now] = await Promise.all([greeted, link.call('WATCH', write[1]), link.call(...seen.read)]);
    const same = now?.length === seen.value.length && seen.value.every((byte, i) => byte === now[i]);
    const replies = same ? (await Promise.all([link.call('MULTI'), link.call(...write), link.call('EXEC')]))[2] : null;
    if (replies === null) {
      throw new Error('Another client has changed the value, so nothing was saved. Copy your changes, and open the key again.');
    }
    if (replies[0] instanceof Error) {
      throw replies[0];
    }
  } finally {
    link.close();
  }
}

/**
 * Sends a command that a view can do without. Returns its reply as text, or null if it fails. A command that the user
 * may not run is not sent again, so that polling does not fill ACL LOG.
 * @param {string} command
 * @param {...(string | number | Uint8Array)} words
 */
export async function optional(command, ...words) {
  return denied.has(command) ? null : call(command, ...words).then(plain, (error) => {
    if (/^NOPERM .* to run the/.test(error.message)) {
      denied.add(command);
    }
    return null;
  });
}

/**
 * Runs a command on every node. If there is only one node, or the nodes cannot be queried, it runs on the process that
 * serves this page.
 * @param {...(string | number)} words
 * @returns {Promise<Said[]>}
 */
export async function everywhere(...words) {
  await known;
  if (session.nodes.length > 1 && !alone) {
    try {
      const replies = new Map((await call('BALSA', 'AT', '*', ...words)).entries
        .map((/** @type {any[]} */ [id, reply]) => [plain(id), reply]));
      const same = replies.size === session.nodes.length && session.nodes.every((node) => replies.has(node.id));
      if (!same && session.link !== null) {
        // A node has joined or left.
        known = learn(session.link);
        await known;
      }
      return session.nodes.filter((node) => replies.has(node.id)).map((node) => ({ node, reply: replies.get(node.id) }));
    } catch (refused) {
      if (!(refused instanceof RespError) || refused.code === 'NOPERM' && !refused.message.includes('balsa|at')) {
        throw refused;
      }
      alone = true;
    }
  }
  const here = session.nodes.length === 1 ? session.nodes[0] : { id: '', host: '', port: 0, name: 'this node' };
  return [{ node: here, reply: await call(...words) }];
}
