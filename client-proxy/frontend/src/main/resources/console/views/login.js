import { h } from '../lib/preact.module.js';

/** @param {{problem: string, onLogin: (name: string, password: string) => void}} props */
export function Login({ problem, onLogin }) {
  return h('main', { class: 'login' }, h('form', {
    onSubmit: (/** @type {any} */ event) => {
      event.preventDefault();
      const given = new FormData(event.currentTarget);
      onLogin(String(given.get('name')), String(given.get('password')));
    },
  }, h('h1', {}, 'Balsa'),
  h('label', {}, 'User', h('input', { name: 'name', autocomplete: 'username', placeholder: 'default', autocapitalize: 'off', spellcheck: false })),
  h('label', {}, 'Password', h('input', { name: 'password', type: 'password', autocomplete: 'current-password', autofocus: true })),
  h('p', { role: 'alert', class: 'problem' }, problem),
  h('button', { class: 'main' }, 'Log in'),
  h('p', { class: 'quiet' }, 'Log in as an ACL user. The same permissions apply as in redis-cli.')));
}
