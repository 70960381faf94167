import { h } from '../lib/preact.module.js';
import { groups, members, replica, tier } from '../cluster.js';
import { bytes, count } from '../format.js';
import { Live, Mark, Problem, Section, Table } from '../parts.js';

/** @typedef {import('../cluster.js').Member} Member */

const RANGES_SHOWN = 3;

export class Groups extends Live {
  /** @type {{members?: Member[], error?: Error}} */
  state = {};

  async load() {
    return { members: await members() };
  }

  render() {
    const all = this.state.members ?? [];
    const moving = all.flatMap((member) => member.status?.moving?.split('\n') ?? []).filter(Boolean);
    return h('div', {}, h(Problem, { error: this.state.error }), all.length === 0 ? null : h(Section, { title: 'Groups' },
      h('p', { class: 'quiet' }, 'A write is acknowledged once a majority of the group’s replicas has it on disk. A dash marks a node without a replica.'),
      h(Table, {
        label: 'Groups',
        columns: [{ name: 'group' }, { name: 'slots', wide: true }, ...all.map((member) => ({ name: heading(member) })),
          { name: 'keys', number: true }, { name: all.some(tier) ? 'data' : 'memory', number: true }, { name: 'lag', number: true, wide: true },
          { name: 'log', number: true, wide: true }, { name: 'term', number: true, wide: true }],
        rows: groups(all).map((group) => ({
          key: group.id,
          cells: [group.id, slots(group.at.slots), ...all.map((member) => cell(replica(group, member))), count(group.at.keys), bytes(group.at['used-bytes']),
            count(Math.max(0, ...group.at.followers.map((/** @type {any} */ follower) => follower.lag))), bytes(group.at['log-bytes']), count(group.at.term)],
        })),
      })),
    moving.length === 0 ? null : h(Section, { title: 'Slot migrations' }, moving.map((sentence) => h('p', {}, sentence))));
  }
}

/** @param {Member} member */
function heading({ node, status, drained }) {
  return [node.name, status?.zone ? ` (${status.zone})` : '', drained ? [' ', h('span', { class: 'tag' }, 'drained')] : null];
}

/** @param {import('../cluster.js').Replica | null} found */
function cell(found) {
  return found === null ? [h('span', { class: 'quiet', 'aria-hidden': 'true' }, '–'), h('span', { class: 'unseen' }, 'no replica')]
    : h(Mark, { state: found.state }, found.text);
}

/** @param {string} text ranges joined by plus signs */
function slots(text) {
  const ranges = text.replaceAll('-', '–').split('+');
  return h('span', { title: ranges.join(', ') }, ranges.slice(0, RANGES_SHOWN).join(', ') || 'none',
    ranges.length > RANGES_SHOWN ? ` and ${ranges.length - RANGES_SHOWN} more` : '');
}
