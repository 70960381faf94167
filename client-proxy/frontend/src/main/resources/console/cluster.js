import { count } from './format.js';
import { plain } from './resp.js';
import { call, everywhere } from './session.js';

/** A follower with a larger lag is reported as behind. */
const BEHIND_ENTRIES = 10_000;

/**
 * @typedef {{node: import('./session.js').Node, status: any}} Member status: null if the node is unreachable
 * @typedef {{state: 'leads' | 'follows' | 'behind' | 'down', lag: number}} Replica
 * @typedef {{id: number, slots: string, leader: Member | undefined, at: any, replicas: Map<string, Replica>}} Group
 */

/** Returns the current status of all nodes. @returns {Promise<Member[]>} */
export async function members() {
  const said = await everywhere('BALSA', 'STATUS');
  return said.map(({ node, reply }) => ({ node, status: reply instanceof Error ? null : plain(reply) }));
}

/** Returns maxmemory of each node; 0 if unlimited or the user may not read it. @returns {Promise<{bytes: number, refuses: boolean}>} */
export async function limit() {
  const said = await call('CONFIG', 'GET', 'maxmemory', 'maxmemory-policy').then(plain, () => ({}));
  return { bytes: Number(said.maxmemory ?? 0), refuses: said['maxmemory-policy'] === 'noeviction' };
}

/** Returns each group as reported by its leader, or by any replica if it has none. @param {Member[]} all @returns {Group[]} */
export function groups(all) {
  /** @type {Map<number, Group>} */
  const found = new Map();
  for (const member of all) {
    for (const at of member.status?.groups ?? []) {
      const group = found.get(at.id) ?? { id: at.id, slots: at.slots, leader: undefined, at, replicas: new Map() };
      found.set(at.id, group);
      if (at.role === 'leader' && (group.leader === undefined || at.term > group.at.term)) {
        group.leader = member;
        group.at = at;
      }
    }
  }
  found.forEach((group) => all.forEach((member) => group.replicas.set(member.node.id, replica(group, member))));
  return [...found.values()].sort((a, b) => a.id - b.id);
}

/** @param {Group} group @param {Member} member @returns {Replica} */
function replica(group, member) {
  const follower = group.at.followers.find((/** @type {any} */ one) => one.id === member.node.id);
  if (member === group.leader) {
    return { state: 'leads', lag: 0 };
  }
  if (member.status === null || follower?.alive === 0) {
    return { state: 'down', lag: 0 };
  }
  const lag = follower?.lag ?? 0;
  return { state: lag > BEHIND_ENTRIES ? 'behind' : 'follows', lag };
}

/** Returns a sentence for each problem that needs attention. @param {Member[]} all @param {{bytes: number, refuses: boolean}} memory @returns {string[]} */
export function complaints(all, memory) {
  const said = all.filter((member) => member.status === null)
    .map((member) => `${title(member.node.name)} is unreachable.`);
  for (const group of groups(all)) {
    if (group.leader === undefined && all.length > 1) {
      said.push(`Group ${group.id} has no reachable leader: its keys are unavailable.`);
    }
    for (const member of all) {
      const its = group.replicas.get(member.node.id);
      const problem = member.status?.groups.find((/** @type {any} */ at) => at.id === group.id)?.problem;
      if (its?.state === 'behind') {
        said.push(`${title(member.node.name)} is ${count(its.lag)} entries behind in group ${group.id}.`);
      }
      if (problem) {
        said.push(`Group ${group.id} on ${member.node.name}: ${problem}`);
      }
    }
  }
  for (const { node, status } of all) {
    if (status?.['durability-warning']) {
      said.push(`${title(node.name)}: ${status['durability-warning']}.`);
    }
    if (status?.['backup-trouble']) {
      said.push(`${title(node.name)} cannot write backups: ${status['backup-trouble']}`);
    }
    const full = memory.bytes === 0 ? 0 : (status?.['used-bytes'] ?? 0) / memory.bytes;
    if (full > 0.9 && memory.refuses) {
      said.push(`${title(node.name)} uses ${Math.round(100 * full)} % of maxmemory: writes are rejected at the limit.`);
    }
  }
  return said;
}

/** @param {string} name */
function title(name) {
  return name.charAt(0).toUpperCase() + name.slice(1);
}
