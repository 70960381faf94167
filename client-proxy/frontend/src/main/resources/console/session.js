import { Link } from './link.js';
import { RespError, plain } from './resp.js';

/**
 * Who is logged in, and the connection that the views share. The password stays in this page's memory.
 * @type {{user: string, link: Link | null, nodes: Node[], changes: boolean}}
 */
export const session = { user: '', link: null, nodes: [], changes: false };

/** @typedef {{id: string, host: string, port: number, name: string}} Node */
/** @typedef {{node: Node, reply: any}} Said what a node replied, or the error */

/** @type {string[]} */
let credentials = [];
/** Whether the user may not ask other nodes: he is not refused it again and again. */
let alone = false;
/** Done when it is known which nodes there are. */
let known = Promise.resolve();

/**
 * A connection of its own with the same rights.
 * @returns {{link: Link, greeted: Promise<any>}} takes commands at once; greeted: fails if the server refuses who comes
 */
export function connect() {
  const link = new Link();
  const greeted = link.call('HELLO', 3, ...credentials, 'SETNAME', 'console');
  greeted.catch(() => link.close());
  return { link, greeted };
}

/**
 * Opens the shared connection, which takes commands from then on: they leave with the greeting. Throws what the server
 * says if name or password are wrong, or are needed.
 * @param {string} [name] without one: as before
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

/** The first connection: it opens while the rest of the page is still on its way. */
export const first = login();
first.catch(() => {});

export function logout() {
  credentials = [];
  session.link?.close();
  session.link = null;
}

/** Which nodes there are; none if the user may not know. @param {Link} link */
async function learn(link) {
  const status = await link.call('BALSA', 'STATUS').then(plain, () => ({ nodes: [] }));
  session.nodes = status.nodes.map((/** @type {any} */ node, /** @type {number} */ i) => ({
    id: node.id, host: node.host, port: node.port,
    name: /^[0-9a-f]{40}$/.test(node.id) ? `node ${i + 1}` : node.id,
  }));
}

/**
 * The reply to a command, see {@link Link#call}.
 * @param {...(string | number | Uint8Array)} words
 * @returns {Promise<any>}
 */
export function call(...words) {
  return session.link?.call(...words) ?? Promise.reject(new Error('Not connected.'));
}

/**
 * What every node replies to a command about itself. Where there is one node, or nodes cannot be asked, it is that of
 * the process behind this page.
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
        // One has come, or gone.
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
  const here = session.nodes.length === 1 ? session.nodes[0] : { id: '', host: '', port: 0, name: 'here' };
  return [{ node: here, reply: await call(...words) }];
}
