/**
 * Returns the replies of five nodes with three replicas per group; db4 is drained and db5 is down. The function runs in
 * the page, so it must not refer to anything outside.
 */
function cluster() {
  const NOW = 1_700_000_000;
  const nodes = ['db1', 'db2', 'db3', 'db4', 'db5'].map((name) => ({ id: `id-${name}`, host: name, port: 6379, name }));
  const placement = [[0, 1, 2, 3, 4], [1, 2, 3]];
  const bytes = (/** @type {string} */ text) => new TextEncoder().encode(text);
  /** @type {Record<string, (node: number, argument: number) => any>} */
  const replies = {
    STATUS: (node) => ({
      id: nodes[node].id, wishes: 'drained=id-db4 replicas=3:id-db1', version: '1', 'used-bytes': 1, 'resident-bytes': 1, 'uptime-millis': 1,
      groups: placement.flatMap((members, id) => (!members.includes(node) ? [] : [{
        id, slots: '0-1', role: members[0] === node ? 'leader' : 'follower', leader: nodes[members[0]].id, term: 1, keys: 1, 'used-bytes': 1, 'log-bytes': 1,
        members: members.map((i) => nodes[i].id).join(), followers: [],
      }])),
    }),
    HISTORY: (node, seconds) => ({
      step: seconds > 3600 ? 120 : 5, last: seconds > 3600 ? NOW - NOW % 120 : NOW,
      figures: {
        commands: [10, 100], 'p99-micros': [100 * (node + 1), 1000 * (node + 1)], errors: [0, 1], hits: [0, 3], misses: [0, 1], evictions: [0, 10],
        'maxmemory-bytes': [0, 64 << 20], 'disk-free-bytes': [-1, (node + 1) * 2 ** 30],
      },
    }),
    EVENTS: (node) => [['snapshot', 'a snapshot of group 0 was written'], ['cluster', 'db4 was drained'], ['cluster', 'db4 is no longer drained'],
      ['cluster', 'db4 was drained']].map(([kind, text], i) => [1000 * (NOW - 10 * i) + node, kind, text]),
    SLOW: (_, count) => Array.from({ length: count }, (__, i) => [1000 * (NOW - i), 1000 * (10 + i), { sync: 10_000 }, [bytes('GET'), bytes(`key:${i}`)],
      bytes('app:1'), bytes(''), 0]),
    GET: () => [],
  };
  return {
    session: { user: 'default', link: null, nodes, changes: false },
    first: Promise.resolve(),
    optional: async () => null,
    call: async () => ({
      verdict: 'critical', summary: 'db5 is unreachable.', notes: ['db4 is drained.'],
      problems: [{ check: 'nodes', severity: 'critical', message: 'db5 is unreachable.', remedy: 'Start db5.' }],
    }),
    everywhere: async (/** @type {string} */ _, /** @type {string} */ command, /** @type {number} */ argument) => nodes
      .map((node, i) => ({ node, reply: node.name === 'db5' ? new Error('ERR cannot be reached') : replies[command](i, argument) })),
  };
}

/** A replacement for the console's session.js, for states that the real cluster of the test does not have. */
export const fiveNodes = `export const { session, optional, call, callIfUnchanged, everywhere, connect, first, login, logout } = (${cluster})();`;
