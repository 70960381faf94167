import { count } from './format.js';
import { plain } from './resp.js';
import { everywhere } from './session.js';

/** A follower with a larger lag is marked as behind. */
const BEHIND_ENTRIES = 10_000;

/**
 * @typedef {{node: import('./session.js').Node, status: any, drained: boolean}} Member status: null if the node is unreachable
 * @typedef {{state: 'leads' | 'follows' | 'behind' | 'down', text: string}} Replica
 * @typedef {{id: number, leader: Member | undefined, at: any}} Group at: the status of one replica
 */

/** Returns the current status of all nodes. @returns {Promise<Member[]>} */
export async function members() {
  const said = await everywhere('BALSA', 'STATUS');
  const all = said.map(({ node, reply }) => ({ node, status: reply instanceof Error ? null : plain(reply), drained: false }));
  // The leader of the metadata group has the newest policy.
  const source = groups(all)[0]?.leader ?? all.find((member) => member.status !== null);
  const policy = (source?.status.wishes ?? '').split(' ');
  return all.map((member) => ({ ...member, drained: policy.includes(`drained=${id(member)}`) }));
}

/** @param {Member} member */
function id(member) {
  return member.status?.id ?? member.node.id;
}

/** Returns each group as reported by its leader, or by any replica if it has none. @param {Member[]} all @returns {Group[]} */
export function groups(all) {
  /** @type {Map<number, Group>} */
  const found = new Map();
  for (const member of all) {
    for (const at of member.status?.groups ?? []) {
      const group = found.get(at.id) ?? { id: at.id, leader: undefined, at };
      found.set(at.id, group);
      if (at.role === 'leader' && (group.leader === undefined || at.term > group.at.term)) {
        group.leader = member;
        group.at = at;
      }
    }
  }
  return [...found.values()].sort((a, b) => a.id - b.id);
}

/** Returns a node's replica of a group, or null if it has none. @param {Group} group @param {Member} member @returns {Replica | null} */
export function replica(group, member) {
  const own = member.status?.groups.find((/** @type {any} */ at) => at.id === group.id);
  const follower = group.at.followers.find((/** @type {any} */ one) => one.id === id(member));
  // An older release reports a download only as a problem.
  if (own?.download || own?.problem?.startsWith('receiving a snapshot')) {
    return { state: 'behind', text: 'receiving a snapshot' };
  }
  if (own?.problem) {
    return { state: 'down', text: `${member === group.leader ? 'leader, ' : ''}failing` };
  }
  if (member === group.leader) {
    return { state: 'leads', text: 'leader' };
  }
  if (!group.at.members.split(',').includes(id(member))) {
    return own === undefined ? null : { state: 'behind', text: 'joining or leaving' };
  }
  if (own === undefined || follower?.alive === 0) {
    return { state: 'down', text: 'down' };
  }
  if (group.leader === undefined && !own.leader) {
    return { state: 'behind', text: 'no leader' };
  }
  return follower?.lag > BEHIND_ENTRIES ? { state: 'behind', text: `${count(follower.lag)} behind` } : { state: 'follows', text: 'follower' };
}

/** Returns the state of a node's disk tier, or undefined if it has none. @param {Member} member */
export function tier(member) {
  return member.status?.health?.tier;
}

/** Returns the size of the data set, which counts one replica of each group. @param {Member[]} all */
export function dataSet(all) {
  const total = (/** @type {string} */ field) => groups(all).reduce((sum, group) => sum + group.at[field], 0);
  return { keys: total('keys'), bytes: total('used-bytes') };
}
