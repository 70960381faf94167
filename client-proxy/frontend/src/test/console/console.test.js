import assert from 'node:assert/strict';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { chromium } from 'playwright-core';
import { toAddress } from '../../main/resources/console/bytes.js';
import { Store } from './store.js';

const PICTURES = join(import.meta.dirname, '../../../target/console');
const VIEWS = ['overview', 'groups', 'memory', 'keys', 'keys/cart%3a7', 'slow', 'clients', 'users', 'backups', 'command'];
const EVIL = '<img src=x onerror=alert(1)>';
const ALL_BYTES = Uint8Array.from({ length: 256 }, (_, i) => i);

/** @type {Store} */
let store;
/** @type {import('playwright-core').Browser} */
let browser;

before(async () => {
  await mkdir(PICTURES, { recursive: true });
  store = await Store.start();
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium-headless-shell' });
  await store.call('HSET', 'cart:7', 'apples', '3', EVIL, 'pears', 'photo', ALL_BYTES);
  await store.call('SET', EVIL, EVIL);
  await store.call('SET', ALL_BYTES, ALL_BYTES);
  for (let i = 0; i < 30; i++) {
    await store.call('SET', `user:${i}`, `{"name": "Ada ${i}"}`);
  }
  await store.call('ZADD', 'board', '1.5', 'ada', '2', 'bob');
  await store.call('ACL', 'SETUSER', 'ada', 'on', '>secret', '~*', '&*', '+@all');
  await store.call('ACL', 'SETUSER', 'few', 'on', '>secret', '~app:*', '+get');
  await store.call('CONFIG', 'SET', 'backup-to', join(store.directory, 'backups'));
  await store.call('CONFIG', 'SET', 'slowlog-log-slower-than', '0');
  await store.call('CONFIG', 'SET', 'slow-request-millis', '1');
  await store.call('EVAL', 'for i = 1, 10000 do redis.sha1hex("a") end return redis.call("GET", KEYS[1])', 1, 'user:1');
  await store.call('CONFIG', 'SET', 'slowlog-log-slower-than', '10000');
});

after(async () => {
  await browser?.close();
  await store?.stop();
});

/** A page that fails its test with the first error of its own. @param {object} [options] */
async function open(options) {
  const page = await browser.newPage(options);
  page.setDefaultTimeout(60_000);
  /** @type {string[]} */
  const errors = [];
  page.on('pageerror', (error) => errors.push(String(error)));
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
  page.on('dialog', (dialog) => errors.push(`a dialog says ${dialog.message()}`));
  await page.goto(store.address);
  return { page, done: async () => {
    assert.deepEqual(errors, []);
    await page.close();
  } };
}

/** @param {import('playwright-core').Page} page @param {string} view */
async function go(page, view) {
  await page.evaluate((to) => {
    location.hash = `#/${to}`;
  }, view);
  await page.locator('section:visible, .problem:visible').first().waitFor();
}

test('each view has data, can be used by everybody, and fits on any screen', async () => {
  const axe = await readFile(join(import.meta.dirname, 'node_modules/axe-core/axe.min.js'), 'utf8');
  for (const [colorScheme, width] of /** @type {const} */ ([['light', 1280], ['dark', 360]])) {
    const { page, done } = await open({ colorScheme, viewport: { width, height: 760 } });
    await page.evaluate(axe);
    for (const view of VIEWS) {
      await go(page, view);
      if (view !== 'command') {
        await page.locator('td:visible, .keys li:visible').first().waitFor();
      }
      // Where there is no room the page has the same elements in other colours.
      const rules = width > 400 ? {} : { runOnly: ['color-contrast', 'scrollable-region-focusable', 'target-size'] };
      const found = await page.evaluate((options) => /** @type {any} */ (globalThis).axe.run({ ...options, resultTypes: ['violations'] }), rules);
      assert.deepEqual(found.violations.map((/** @type {any} */ one) => `${view}: ${one.help}: ${one.nodes[0].html}`), []);
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${view} is wider than ${width} pixels`);
      await page.screenshot({ path: join(PICTURES, `${view.replace(/\W+/g, '-')}-${colorScheme}-${width}.png`) });
    }
    await done();
  }
});

test('who logs in sees what he may see', async () => {
  const { page, done } = await open();
  await page.getByRole('button', { name: 'default' }).click();
  const login = async (/** @type {string} */ name, /** @type {string} */ password) => {
    await page.getByLabel('User').fill(name);
    await page.getByLabel('Password').fill(password);
    await page.keyboard.press('Enter');
  };
  await login('ada', 'wrong');
  await page.getByRole('alert').filter({ hasText: 'WRONGPASS' }).waitFor();
  await login('few', 'secret');
  await page.getByRole('alert').filter({ hasText: 'NOPERM' }).waitFor();
  await go(page, 'clients');
  await page.getByRole('alert').filter({ hasText: 'client|list' }).waitFor();
  await page.getByTitle('Log out').click();
  await login('ada', 'secret');
  await page.getByRole('button', { name: 'ada' }).waitFor();
  await done();
});

test('names and values are bytes, never HTML, and come back as they were', async () => {
  const { page, done } = await open();
  await go(page, 'keys');
  await page.getByRole('link', { name: EVIL }).click();
  assert.equal(await page.getByLabel('Value').inputValue(), EVIL);
  assert.equal(await page.getByRole('button', { name: 'Save', exact: true }).count(), 0);
  await page.getByRole('switch').check();
  await go(page, `keys/${toAddress(ALL_BYTES)}`);
  const value = page.getByLabel('Value');
  await page.getByRole('button', { name: 'Save', exact: true }).waitFor();
  assert.match(await value.inputValue(), /^\\x00\\x01/);
  await value.press('Control+End');
  await value.pressSequentially('\\xffé');
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  await page.getByText('259 B').waitFor();
  assert.deepEqual([...await store.call('GET', ALL_BYTES)], [...ALL_BYTES, 255, 195, 169]);
  await done();
});

test('everything can be done by keyboard, and nothing is changed by a slip', async () => {
  const { page, done } = await open();
  await page.getByRole('link', { name: 'Command line' }).press('Enter');
  const line = page.getByLabel('Command', { exact: true });
  await line.waitFor();
  await page.getByText('As in redis-cli').waitFor();
  await line.pressSequentially('set user:1 x');
  await page.getByText('KEEPTTL').waitFor();
  await line.press('Enter');
  await page.getByText('This command may modify data').waitFor();
  assert.equal(String(await store.call('EXISTS', 'user:1')), '1');
  await line.pressSequentially('hgeta');
  await line.press('Tab');
  await line.pressSequentially('cart:7');
  await line.press('Enter');
  await page.locator('.pair', { hasText: 'pears' }).waitFor();
  await page.getByRole('switch').press('Space');
  await line.pressSequentially('flushall');
  await line.press('Enter');
  await page.getByText('Type FLUSHALL').waitFor();
  await line.press('Escape');
  assert.ok(await store.call('DBSIZE') > 30);
  await done();
});

test('a backup is written when somebody wants one', async () => {
  const { page, done } = await open();
  await go(page, 'backups');
  const written = page.getByText(/^2\d{7}T\d{6}Z-/);
  await written.first().waitFor();
  await page.getByRole('switch').check();
  const before = await written.count();
  await page.getByRole('button', { name: 'Back up now' }).click();
  await page.getByRole('button', { name: 'Confirm' }).click();
  await written.nth(before).waitFor();
  await done();
});

test('the overview warns while appendfsync can lose acknowledged writes', async () => {
  const { page, done } = await open();
  await store.call('CONFIG', 'SET', 'appendfsync', 'everysec');
  await page.locator('.problem', { hasText: /appendfsync is everysec/ }).first().waitFor();
  await store.call('CONFIG', 'SET', 'appendfsync', 'always');
  await page.getByText('The cluster is healthy').waitFor();
  await done();
});

test('a leader goes while one looks', async () => {
  const { page, done } = await open();
  await page.getByText('The cluster is healthy').waitFor();
  const end = await store.haltLeader();
  await page.locator('.problem', { hasText: /is unreachable|no reachable leader/ }).first().waitFor();
  end();
  await page.getByText('The cluster is healthy').waitFor({ timeout: 60_000 });
  await done();
});
