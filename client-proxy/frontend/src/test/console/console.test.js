import assert from 'node:assert/strict';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { chromium } from 'playwright-core';
import { toAddress } from '../../main/resources/console/bytes.js';
import { fiveNodes } from './recorded.js';
import { Store } from './store.js';

const PICTURES = join(import.meta.dirname, '../../../target/console');
const VIEWS = ['overview', 'groups', 'memory', 'keys', 'keys/orders', 'indexes', 'slow', 'clients', 'users', 'backups', 'command'];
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
  await store.call('SET', 'user:7:profile', '{"id":12345678901234567890,"2":[],"1":{"a":"x, \\"y\\": {"}}', 'EX', 7200);
  await Promise.all(Array.from({ length: 12 }, (_, i) => store.call('XADD', 'orders', `1700000000000-${i}`, 'item', `{"n":${i}}`)));
  await store.call('XGROUP', 'CREATE', 'orders', 'billing', 0);
  await store.call('XREADGROUP', 'GROUP', 'billing', 'worker-1', 'COUNT', 11, 'STREAMS', 'orders', '>');
  await store.call('ZADD', 'board', '1.5', 'ada', '2', 'bob');
  await store.call('FT.CREATE', 'teas', 'PREFIX', '1', 'tea:', 'SCHEMA', 'name', 'TEXT');
  await store.call('ACL', 'SETUSER', 'ada', 'on', '>secret', '~*', '&*', '+@all');
  await store.call('ACL', 'SETUSER', 'few', 'on', '>secret', '~app:*', '+get');
  await store.call('CONFIG', 'SET', 'slowlog-log-slower-than', '0');
  await store.call('CONFIG', 'SET', 'slow-request-millis', '1');
  await store.call('EVAL', 'for i = 1, 10000 do redis.sha1hex("a") end return redis.call("GET", KEYS[1])', 1, 'user:1');
  await store.call('CONFIG', 'SET', 'slowlog-log-slower-than', '10000');
});

after(async () => {
  await browser?.close();
  await store?.stop();
});

/**
 * A page that fails its test with the first error of its own.
 * @param {object} [options]
 * @param {string} [session] the source of a module that replaces the connection to the cluster
 */
async function open(options, session) {
  const page = await browser.newPage({ timezoneId: 'UTC', ...options });
  if (session !== undefined) {
    await page.route('**/session.js', (route) => route.fulfill({ contentType: 'text/javascript', body: session }));
  }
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
        await page.locator(view === 'keys/orders' ? '[aria-label="Pending entries"]' : 'td:visible').first().waitFor();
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

/** @param {import('playwright-core').Page} page @param {string} table @returns {Promise<string[]>} the text of each row */
async function rows(page, table) {
  const found = page.getByRole('region', { name: table, exact: true }).locator('tr');
  await found.first().waitFor();
  return (await found.allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim());
}

test('a larger cluster is shown with its verdict, placement, metrics and events', async () => {
  const { page, done } = await open({}, fiveNodes);
  await page.locator('.health.critical', { hasText: /Critical 1 problem.*db5 is unreachable.*Next step: Start db5.*db4 is drained/s }).waitFor();
  assert.deepEqual((await rows(page, 'Events')).slice(1).map((row) => row.replace(/^.*\d\d:\d\d:\d\d /, '')),
    ['cluster db4 was drained', 'cluster db4 is no longer drained', 'cluster db4 was drained']);
  assert.match((await rows(page, 'Nodes'))[4], /^db4 ◐ drained /);

  const chart = (/** @type {string} */ title) => page.locator('figure', { hasText: title });
  assert.deepEqual(await chart('Latency').locator('.values span').allTextContents(), ['10 ms', '1 ms', '100 µs', '10 µs', '1 µs']);
  assert.deepEqual(await chart('Memory').locator('.values span').allTextContents(), ['64 MB', '48 MB', '32 MB', '16 MB', '0']);
  assert.deepEqual(await chart('Latency').locator('.times span').allTextContents(), ['22:10', '22:05', '22:00']);
  const legends = async () => (await page.locator('.legend').allTextContents()).join('; ');
  assert.match(await legends(), /executed 400.*p99 4 ms.*to clients 0.8.*maxmemory 64 MB.*free 1 GB.*lookups 75 %.*evicted 8/);
  await chart('Latency').locator('.plot').press('ArrowLeft');
  await chart('Hit rate').getByText('22:13:15').waitFor();
  assert.match(await legends(), /executed 40;.*p99 400 µs/);
  await page.getByLabel('Node', { exact: true }).selectOption('db2');
  await chart('Latency').locator('.plot').hover();
  await chart('Latency').getByText('22:05:50').waitFor();
  await page.getByRole('link', { name: '24h' }).click();
  await chart('Latency').getByText('06:00').waitFor();

  await go(page, 'groups');
  const groups = await rows(page, 'Groups');
  assert.match(groups[0], /db3 db4 drained db5/);
  assert.match(groups[1], /● leader ○ follower ○ follower ○ follower ✕ down/);
  assert.match(groups[2], /– no replica ● leader ○ follower ○ follower – no replica/);

  await go(page, 'slow');
  assert.equal((await rows(page, 'Slow requests')).length, 11);
  await page.getByText('1–10 of 512').waitFor();
  await page.getByLabel('Order').selectOption('slowest first');
  await page.getByLabel('Find slow requests').fill('db3');
  await page.getByText('1–10 of 128').waitFor();
  assert.match((await rows(page, 'Slow requests'))[1], / 137 ms GET key:127 .* db3$/);
  await done();
});

test('keys form a tree, JSON is formatted without loss, and a stream shows its consumer groups', async () => {
  const { page, done } = await open();
  await go(page, 'keys');
  await page.getByRole('button', { name: 'user: 31 keys' }).click();
  await page.getByRole('row', { name: /^7:profile string 2 h \d+ B$/ }).getByRole('link').click();
  assert.equal(await page.getByLabel('Formatted JSON').textContent(),
    '{\n  "id": 12345678901234567890,\n  "2": [],\n  "1": {\n    "a": "x, \\"y\\": {"\n  }\n}');
  await page.getByRole('link', { name: 'orders' }).click();
  assert.match((await rows(page, 'Consumer groups'))[1], /^billing 1 11 1 1700000000000-10 Nov 14, 2023 22:13:20$/);
  assert.match((await rows(page, 'Consumers'))[1], /^worker-1 11 /);
  await page.getByRole('switch').check();
  await page.getByRole('button', { name: 'Next' }).click();
  await page.getByRole('region', { name: 'Pending entries' }).getByText('1700000000000-10').waitFor();
  await page.getByRole('button', { name: 'Acknowledge' }).click();
  await page.getByRole('button', { name: 'Confirm' }).click();
  await page.getByText('No pending entries').waitFor();
  assert.equal((await store.call('XPENDING', 'orders', 'billing'))[0], 10);
  await done();
});

test('an index is listed, and a query shows its documents or its error', async () => {
  await store.call('HSET', 'tea:1', 'name', '<b>green</b>');
  const { page, done } = await open();
  await go(page, 'indexes');
  assert.match((await rows(page, 'Indexes'))[1], /^teas HASH tea:\* name TEXT 1 100 % /);
  await page.getByRole('searchbox', { name: 'Query' }).fill('green');
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('row', { name: 'tea:1 name: <b>green</b>' }).waitFor();
  await page.getByRole('searchbox', { name: 'Query' }).fill('(');
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByText('Syntax error at offset 1').waitFor();
  await store.call('DEL', 'tea:1');
  await done();
});

test('a JSON document is shown and edited by path, and a sketch is described', async () => {
  await store.call('JSON.SET', 'doc', '$', '{"id":12345678901234567890,"tags":["a"]}');
  await store.call('TOPK.RESERVE', 'popular', '2');
  await store.call('TOPK.ADD', 'popular', 'tea', 'tea');
  const { page, done } = await open();
  await go(page, 'keys');
  await page.getByRole('link', { name: 'popular' }).click();
  await page.getByRole('row', { name: 'tea 2' }).waitFor();
  assert.equal((await rows(page, 'Dimensions'))[1], 'k 2');
  await page.getByRole('link', { name: 'doc', exact: true }).click();
  assert.equal(await page.getByLabel('Formatted JSON').textContent(), '{\n  "id": 12345678901234567890,\n  "tags": [\n    "a"\n  ]\n}');
  await page.getByRole('switch').check();
  await page.getByLabel('JSON path').fill('tags[0]');
  await page.getByRole('button', { name: 'Show', exact: true }).click();
  await page.getByRole('button', { name: 'Remove value' }).waitFor();
  await page.getByLabel('JSON value').fill('"b');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByText('EOF while parsing a string').waitFor();
  await page.getByLabel('JSON value').fill('"b"');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByText('EOF while parsing a string').waitFor({ state: 'detached' });
  assert.deepEqual(await store.call('JSON.GET', 'doc'), new TextEncoder().encode('{"id":12345678901234567890,"tags":["b"]}'));
  await store.call('DEL', 'doc', 'popular');
  await done();
});

test('a time series is plotted for a period, and an array is listed by index', async () => {
  await store.call('TS.CREATE', 'cellar', 'LABELS', 'unit', 'celsius');
  await store.call('TS.MADD', ...Array.from({ length: 600 }, (_, i) => ['cellar', 1_700_000_000_000 + 1000 * i, i % 100 - 20]).flat());
  await store.call('ARSET', 'seats', '1000000', 'ada');
  const { page, done } = await open();
  await go(page, 'keys');
  await page.getByRole('link', { name: 'cellar' }).click();
  await page.getByRole('img', { name: 'Samples from -20 to 79' }).waitFor();
  await page.getByRole('row', { name: 'labels unit=celsius' }).waitFor();
  await page.screenshot({ path: join(PICTURES, 'series.png') });
  await page.getByRole('button', { name: 'Minute' }).click();
  await page.getByRole('img', { name: 'Samples from 19 to 79' }).waitFor();
  await page.getByRole('link', { name: 'seats' }).click();
  await page.getByRole('row', { name: '1000000 ada' }).waitFor();
  await page.getByRole('switch').check();
  await page.getByRole('button', { name: 'Edit' }).waitFor();
  await store.call('DEL', 'cellar', 'seats');
  await done();
});

test('a database is shown with its limit, and a busy key with its slot', async () => {
  await store.call('CONFIG', 'SET', 'database-memory', '0 64mb allkeys-lfu');
  await store.call('CONFIG', 'SET', 'cluster-slot-stats-enabled', 'yes');
  await store.call('HOTKEYS', 'START', 'METRICS', 2, 'CPU', 'NET');
  await Promise.all(Array.from({ length: 200 }, () => store.call('SET', 'popular', 'x'.repeat(10_000))));
  await store.call('HOTKEYS', 'STOP');
  const { page, done } = await open();
  await go(page, 'memory');
  assert.match((await rows(page, 'Memory by database'))[1], /^0 \d+ .* 64(\.0)? Mi?B .*allkeys-lfu 0 0$/);
  await go(page, 'slow');
  assert.match((await rows(page, 'Hot keys by traffic'))[1], /^popular /);
  assert.match((await rows(page, 'Busiest slots'))[1], new RegExp(`^${await store.call('CLUSTER', 'KEYSLOT', 'popular')} `));
  await store.call('HOTKEYS', 'RESET');
  await store.call('CONFIG', 'SET', 'cluster-slot-stats-enabled', 'no');
  await store.call('CONFIG', 'SET', 'database-memory', '');
  await store.call('DEL', 'popular');
  await done();
});

test('the views agree on totals, and the nodes report their metrics and an operator’s change once', async () => {
  const { page, done } = await open();
  await page.getByRole('row', { name: 'slow-request-millis was set to 1' }).waitFor();
  const total = (/** @type {string} */ name) => page.locator('.totals div', { hasText: name }).locator('dd').innerText();
  await page.locator('.legend li', { hasText: /^free \d/ }).waitFor();
  // A connection may open or close between two views.
  for (let attempt = 1; ; attempt++) {
    const [size, connections] = [await total('data set'), await total('client connections')];
    await go(page, 'memory');
    const memory = await page.getByText('The data set takes').innerText();
    await go(page, 'clients');
    const clients = await page.getByText(/connections? from/).innerText();
    if (memory.includes(`takes ${size}`) && clients.startsWith(`${connections} `)) {
      break;
    }
    assert.ok(attempt < 10, `the overview has ${size} and ${connections} connections, but: ${memory} ${clients}`);
    await go(page, 'overview');
  }
  await done();
});

test('the disk tier is shown only while there is one', async () => {
  const { page, done } = await open({ viewport: { width: 1280, height: 760 } });
  await rows(page, 'Nodes');
  await page.locator('.legend li', { hasText: /^free \d/ }).waitFor();
  assert.equal(await page.getByText(/disk tier|cold reads/i).count(), 0);

  const keys = Array.from({ length: 100 }, (_, i) => `cold:${i}`);
  await store.call('CONFIG', 'SET', 'maxmemory', '64mb', 'tier-max-bytes', '1gb');
  try {
    for (const key of keys) {
      await store.call('SET', key, 'x'.repeat(800_000));
    }
    const table = page.getByRole('region', { name: 'Disk tier', exact: true });
    await table.getByRole('row', { name: / ok [\d.]+ MB of 1 GB / }).nth(2).waitFor();
    await page.locator('figure', { hasText: 'Disk tier' }).getByText('tier-max-bytes 1 GB').waitFor();
    await page.locator('.legend li:not(.limit)', { hasText: 'maxmemory 64 MB' }).waitFor();
    for (const key of keys) {
      await store.call('GETRANGE', key, 0, 0);
    }
    await page.getByRole('img', { name: /^Cold reads per second, maximum (?!0\. )/ }).waitFor();
    await page.locator('.health.ok').waitFor();
    await page.screenshot({ path: join(PICTURES, 'tier.png'), fullPage: true });
    await go(page, 'groups');
    assert.match((await rows(page, 'Groups'))[0], / keys data /);
  } finally {
    for (const key of keys) {
      await store.call('DEL', key);
    }
    await store.call('CONFIG', 'SET', 'maxmemory', '0', 'tier-max-bytes', '0');
  }
  await go(page, 'overview');
  await rows(page, 'Nodes');
  await page.getByRole('region', { name: 'Disk tier', exact: true }).waitFor({ state: 'detached' });
  await done();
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
  await line.pressSequentially('FT.DROPINDEX teas DD');
  await line.press('Enter');
  await page.getByText('Type FT.DROPINDEX').waitFor();
  await line.press('Escape');
  assert.ok(await store.call('DBSIZE') > 30);
  await done();
});

test('an edit does not overwrite the change of another client', async () => {
  for (const [label, get, ...set] of [['Value', 'GET', 'SET', 'shared'], ['JSON value', 'JSON.GET', 'JSON.SET', 'shared', '$']]) {
    await store.call(...set, '1');
    const { page, done } = await open();
    await go(page, 'keys/shared');
    await page.getByRole('switch').check();
    await page.getByRole('textbox', { name: label, exact: true }).fill('3');
    await store.call(...set, '2');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('Another client has changed the value').waitFor();
    assert.deepEqual(await store.call(get, 'shared'), new TextEncoder().encode('2'));
    await store.call('DEL', 'shared');
    await done();
  }
});

test('an enabled user without a password is shown as unable to log in', async () => {
  await store.call('ACL', 'SETUSER', 'locked', 'on');
  const { page, done } = await open();
  await go(page, 'users');
  await page.getByRole('row', { name: /^locked ✕ cannot log in/ }).waitFor();
  await done();
});

test('a backup is written when somebody wants one', async () => {
  const { page, done } = await open();
  await go(page, 'backups');
  const written = page.getByText(/^2\d{7}T\d{6}Z-/);
  await written.first().waitFor();
  await page.getByRole('region', { name: 'Restorable periods' }).waitFor();
  await page.getByRole('switch').check();
  const before = await written.count();
  await page.getByRole('button', { name: 'Back up now' }).click();
  await page.getByRole('button', { name: 'Confirm' }).click();
  await written.nth(before).waitFor();
  await done();
});

test('a leader goes while one looks', async () => {
  const { page, done } = await open();
  await page.locator('.health.ok').waitFor();
  const end = await store.haltLeader();
  await page.locator('.problems', { hasText: 'Next step' }).waitFor();
  end();
  await page.locator('.health.ok').waitFor({ timeout: 60_000 });
  await done();
});
