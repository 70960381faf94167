import { h } from '../lib/preact.module.js';
import { groups, members } from '../cluster.js';
import { bytes, count } from '../format.js';
import { Live, Mark, Problem, Section, Table } from '../parts.js';

/** @typedef {import('../cluster.js').Member} Member */

const WORDS = { leads: () => 'leader', down: () => 'down', follows: behind, behind };

export class Groups extends Live {
  /** @type {{members?: Member[], error?: Error}} */
  state = {};

  async load() {
    return { members: await members() };
  }

  render() {
    const all = this.state.members ?? [];
    return h('div', {}, h(Problem, { error: this.state.error }), all.length === 0 ? null : h(Section, { title: 'Groups' },
      h('p', { class: 'quiet' }, 'Each group replicates its slots on several nodes. A write is acknowledged once a majority has it on disk.'),
      h(Table, {
        label: 'Groups',
        columns: [{ name: 'group' }, { name: 'slots' }, ...all.map((member) => ({ name: member.node.name })),
          { name: 'keys', number: true }, { name: 'memory', number: true }, { name: 'log', number: true, wide: true },
          { name: 'term', number: true, wide: true }],
        rows: groups(all).map((group) => ({
          key: group.id,
          cells: [group.id, group.slots.replaceAll('-', '–'), ...all.map(({ node }) => {
            const replica = group.replicas.get(node.id) ?? { state: 'down', lag: 0 };
            return h(Mark, { state: replica.state }, WORDS[replica.state](replica.lag));
          }), count(group.at.keys), bytes(group.at['used-bytes']), bytes(group.at['log-bytes']), count(group.at.term)],
        })),
      })));
  }
}

/** @param {number} lag */
function behind(lag) {
  return lag === 0 ? 'follower' : `${count(lag)} behind`;
}
