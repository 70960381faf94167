import { h } from '../lib/preact.module.js';
import { many } from '../format.js';
import { Live } from '../parts.js';
import { plain } from '../resp.js';
import { call } from '../session.js';

/** @type {Record<string, {mark: string, word: string}>} */
const VERDICTS = { ok: { mark: '●', word: 'OK' }, warning: { mark: '▲', word: 'Warning' }, critical: { mark: '✕', word: 'Critical' } };

/** @typedef {{verdict: string, summary: string, problems: {severity: string, message: string, remedy: string}[], notes: string[]}} Verdict */

/** The server's verdict, which is also that of `balsa status`. The console does not judge the cluster itself. */
export class Health extends Live {
  /** @type {{health?: Verdict, error?: Error}} */
  state = {};

  async load() {
    return { health: plain(await call('BALSA', 'HEALTH')) };
  }

  render() {
    const { health, error } = this.state;
    // An earlier verdict is not shown in place of one that cannot be obtained.
    if (error || health === undefined) {
      return h('div', { class: 'health unknown', role: 'status' },
        h('p', {}, error ? [h('b', {}, 'Health unknown'), ' ', error.message] : 'Checking the cluster'));
    }
    // If there are problems, the summary repeats the first one.
    return h('div', { class: `health ${health.verdict}`, role: 'status' },
      h('p', {}, label(health.verdict), ' ', health.problems.length === 0 ? health.summary : many(health.problems.length, 'problem')),
      health.problems.length === 0 ? null : h('ul', { class: 'problems' }, health.problems.map((problem) => h('li', {},
        label(problem.severity), h('div', {}, h('p', {}, problem.message), h('p', { class: 'quiet' }, 'Next step: ', problem.remedy))))),
      health.notes.map((note) => h('p', { class: 'quiet note' }, note)));
  }
}

/** @param {string} verdict */
function label(verdict) {
  const { mark, word } = VERDICTS[verdict] ?? { mark: '▲', word: verdict };
  return h('b', { class: verdict }, h('span', { 'aria-hidden': 'true' }, `${mark} `), word);
}
