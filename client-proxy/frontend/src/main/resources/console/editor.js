import { Component, h } from './lib/preact.module.js';
import { escaped, text, unescaped } from './bytes.js';
import { Json, isJson } from './json.js';

const ENCODER = new TextEncoder();

/** Longer values are read-only, because saving sends the whole value. */
export const EDITED_MAX_BYTES = 256 << 10;

/** Edits bytes as text, or as escapes if they are binary. An unedited value is saved byte for byte. */
export class Editor extends Component {
  /** @param {any} props */
  constructor(props) {
    super(props);
    const plainly = text(props.value, true);
    this.state = { shown: plainly ?? escaped(props.value), escapes: plainly === null, touched: false, formatted: null };
  }

  /** @param {boolean} escapes */
  #bytes(escapes) {
    return escapes ? unescaped(this.state.shown) : ENCODER.encode(this.state.shown);
  }

  switch = () => {
    const value = this.#bytes(this.state.escapes);
    const plainly = text(value, true);
    if (!this.state.escapes || plainly !== null) {
      this.setState({ escapes: !this.state.escapes, shown: this.state.escapes ? plainly : escaped(value) });
    }
  };

  render() {
    const { shown, escapes, touched } = this.state;
    const { label, value, action, readOnly, onSave, onCancel } = this.props;
    const json = !escapes && isJson(shown);
    const formatted = json && (this.state.formatted ?? Boolean(readOnly));
    return h('form', {
      class: 'editor', onSubmit: (/** @type {Event} */ event) => {
        event.preventDefault();
        onSave(touched ? this.#bytes(escapes) : value);
      },
    }, formatted ? h(Json, { text: shown }) : h('textarea', {
      'aria-label': label, value: shown, readOnly, spellcheck: false, rows: Math.min(16, Math.max(2, shown.split('\n').length, Math.ceil(shown.length / 90))),
      onInput: (/** @type {any} */ event) => this.setState({ shown: event.currentTarget.value, touched: true, formatted: false }),
    }), h('div', { class: 'line' }, readOnly ? null : h('button', { class: 'main' }, action),
      onCancel ? h('button', { type: 'button', onClick: onCancel }, 'Cancel') : null,
      !json ? null : h('label', { class: 'switch' }, h('input', {
        type: 'checkbox', checked: formatted, onChange: () => this.setState({ formatted: !formatted }),
      }), 'Format JSON'),
      h('label', { class: 'switch' }, h('input', {
        type: 'checkbox', checked: escapes, onChange: this.switch, disabled: escapes && text(this.#bytes(true), true) === null,
      }), 'Show escapes (\\x00 for a byte)')));
  }
}
