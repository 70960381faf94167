import { plain } from './resp.js';
import { everywhere } from './session.js';

const HOUR_SECONDS = 3600;
const NEWS_SECONDS = 60;

/**
 * @typedef {{step: number, last: number, points: (number | null)[]}} Line last: the time of the newest point, in seconds since 1970
 * @typedef {{step: number, last: number, figures: Record<string, number[]>}} Told
 */

/** The metric history of all nodes for the last hour. It is fetched once and then updated incrementally. */
export class Past {
  /** @type {Map<string, Told>} */
  #nodes = new Map();

  async update() {
    const said = await everywhere('BALSA', 'HISTORY', this.#nodes.size === 0 ? HOUR_SECONDS : NEWS_SECONDS);
    for (const { node, reply } of said) {
      const news = reply instanceof Error ? null : plain(reply);
      // A node that has just started has no history yet.
      if (news !== null && news.figures.requests.length > 0) {
        const known = this.#nodes.get(node.id);
        this.#nodes.set(node.id, known === undefined ? news : joined(known, news));
      }
    }
  }

  /** Returns a node's value at the last point of a line, or 0 if it has none. @param {string} node @param {string} figure @param {Line} line */
  newest(node, figure, line) {
    const told = this.#nodes.get(node);
    return told === undefined ? 0 : Math.max(0, at(told, figure, line.last));
  }

  /**
   * Aggregates all nodes, up to the latest time for which every node that is still reporting has a value.
   * @param {string} figure
   * @param {(a: number, b: number) => number} together
   * @returns {Line}
   */
  line(figure, together = (a, b) => a + b) {
    const all = [...this.#nodes.values()];
    const step = all[0]?.step ?? 1;
    const newest = Math.max(0, ...all.map((told) => told.last));
    const last = Math.min(newest, ...all.map((told) => told.last).filter((seconds) => seconds >= newest - 2 * step));
    const first = Math.min(last, ...all.map((told) => told.last - step * (told.figures[figure].length - 1)));
    const points = Array.from({ length: (last - first) / step + 1 }, (_, i) => {
      const values = all.map((told) => at(told, figure, first + step * i)).filter((value) => value >= 0);
      return values.length === 0 ? null : values.reduce((a, b) => together(a, b));
    });
    return { step, last, points };
  }
}

/** Returns a node's value at a time, or -1 if it has none. @param {Told} told @param {string} figure @param {number} seconds */
function at(told, figure, seconds) {
  const points = told.figures[figure];
  return points[points.length - 1 - (told.last - seconds) / told.step] ?? -1;
}

/** @param {Told} known @param {Told} news @returns {Told} */
function joined(known, news) {
  const added = Math.min((news.last - known.last) / news.step, HOUR_SECONDS / news.step);
  return added <= 0 ? known : {
    ...news, figures: Object.fromEntries(Object.entries(news.figures).map(([name, points]) => {
      const missed = new Array(Math.max(0, added - points.length)).fill(-1);
      return [name, [...known.figures[name], ...missed, ...points.slice(-added)].slice(-HOUR_SECONDS / news.step)];
    })),
  };
}
