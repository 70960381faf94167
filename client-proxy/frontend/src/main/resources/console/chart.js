import { Component, h } from './lib/preact.module.js';
import { clock } from './format.js';

const HEIGHT = 40;

/**
 * A metric and its recent history. The line is SVG, so it follows the colours of the page. Hovering over it shows the
 * time and value of a point.
 */
export class Chart extends Component {
  /** @type {{at: number | null}} */
  state = { at: null };

  /** @param {PointerEvent & {currentTarget: Element}} event */
  point = (event) => {
    const box = event.currentTarget.getBoundingClientRect();
    const count = this.props.past.points.length;
    this.setState({ at: Math.min(count - 1, Math.max(0, Math.round((count - 1) * (event.clientX - box.left) / box.width))) });
  };

  render() {
    /** @type {{label: string, value: string, past: import('./past.js').Line, show: (value: number) => string}} */
    const { label, value, past, show } = this.props;
    const { at } = this.state;
    const seen = at === null ? null : past.points[at];
    const then = at === null ? '' : clock(1000 * (past.last - past.step * (past.points.length - 1 - at)));
    const most = Math.max(...past.points.map((point) => point ?? 0), 0);
    return h('div', {}, h('dt', {}, at === null ? label : then), h('dd', {}, at === null ? value : seen === null ? '–' : show(/** @type {number} */ (seen))),
    past.points.length < 2 ? null : h('dd', { class: 'chart' }, h('svg', {
        viewBox: `0 0 ${past.points.length - 1} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img',
        'aria-label': `Recent history of ${label}, maximum ${show(most)}`,
        onPointerMove: this.point, onPointerLeave: () => this.setState({ at: null }),
      }, h('path', { class: 'area', d: line(past.points, most, true) }), h('path', { d: line(past.points, most, false) }),
      at === null ? null : h('path', { class: 'cursor', d: `M${at} 0V${HEIGHT}` }))));
  }
}

/** Builds the SVG path; missing points leave gaps. @param {(number | null)[]} points @param {number} most @param {boolean} closed */
function line(points, most, closed) {
  let path = '';
  let from = -1;
  points.forEach((point, i) => {
    if (point !== null) {
      path += `${from < 0 ? 'M' : 'L'}${i} ${(HEIGHT - 1 - (HEIGHT - 3) * point / (most || 1)).toFixed(1)}`;
      from = from < 0 ? i : from;
    }
    if (from >= 0 && (point === null || i === points.length - 1)) {
      path += closed ? `V${HEIGHT}H${from}Z` : '';
      from = -1;
    }
  });
  return path;
}
