/**
 * The commands that page through and modify each data type. Elements are rows of byte strings. An operation that a type
 * does not support is null.
 * @typedef {{columns: string[], size: string, put: ((key: Uint8Array, row: Uint8Array[]) => Word[]) | null,
 *   drop: ((key: Uint8Array, row: Uint8Array[]) => Word[]) | null, read: (call: Call, key: Uint8Array, from: string) => Promise<Page>}} Kind
 * @typedef {string | number | Uint8Array} Word
 * @typedef {(...words: Word[]) => Promise<any>} Call
 * @typedef {{rows: Uint8Array[][], next: string}} Page next: the cursor of the next page, empty at the end
 */

const PAGE = 100;
/** An entry of a stream takes several lines. */
const STREAM_PAGE = 20;
const INDEX_MAX = '18446744073709551614';
const ENCODER = new TextEncoder();

/** @param {string} command @param {number} width @returns {Kind['read']} */
function scan(command, width) {
  return async (call, key, from) => {
    const [cursor, items] = await call(command, key, from || '0', 'COUNT', PAGE);
    const next = new TextDecoder().decode(cursor);
    return { rows: rows(items, width), next: next === '0' ? '' : next };
  };
}

/** @param {Uint8Array[]} items @param {number} width */
function rows(items, width) {
  return Array.from({ length: items.length / width }, (_, i) => items.slice(i * width, (i + 1) * width));
}

/** @param {any[]} found @param {string} from @returns {Page} */
function page(found, from) {
  return { rows: found, next: found.length < PAGE ? '' : String(Number(from) + PAGE) };
}

/** @param {any} value */
function bytes(value) {
  return value instanceof Uint8Array ? value : ENCODER.encode(String(value));
}

/** @type {Record<string, Kind>} */
export const KINDS = {
  hash: {
    columns: ['field', 'value'], size: 'HLEN', read: scan('HSCAN', 2),
    put: (key, [field, value]) => ['HSET', key, field, value], drop: (key, [field]) => ['HDEL', key, field],
  },
  set: {
    columns: ['member'], size: 'SCARD', read: scan('SSCAN', 1),
    put: (key, [member]) => ['SADD', key, member], drop: (key, [member]) => ['SREM', key, member],
  },
  zset: {
    columns: ['member', 'score'], size: 'ZCARD',
    read: async (call, key, from) => page((await call('ZRANGE', key, Number(from), Number(from) + PAGE - 1, 'WITHSCORES'))
      .map((/** @type {any[]} */ row) => row.map(bytes)), from),
    put: (key, [member, score]) => ['ZADD', key, score, member], drop: (key, [member]) => ['ZREM', key, member],
  },
  list: {
    columns: ['index', 'value'], size: 'LLEN',
    read: async (call, key, from) => page((await call('LRANGE', key, Number(from), Number(from) + PAGE - 1))
      .map((/** @type {Uint8Array} */ value, /** @type {number} */ i) => [bytes(Number(from) + i), value]), from),
    put: (key, [index, value]) => (index.length === 0 ? ['RPUSH', key, value] : ['LSET', key, index, value]), drop: null,
  },
  array: {
    columns: ['index', 'value'], size: 'ARCOUNT',
    read: async (call, key, from) => {
      /** @type {Uint8Array[][]} */
      const found = (await call('ARSCAN', key, from || '0', INDEX_MAX, 'LIMIT', PAGE + 1)).map((/** @type {any[]} */ row) => row.map(bytes));
      return { rows: found.slice(0, PAGE), next: found.length > PAGE ? new TextDecoder().decode(found[PAGE][0]) : '' };
    },
    put: (key, [index, value]) => (index.length === 0 ? ['ARINSERT', key, value] : ['ARSET', key, index, value]),
    drop: (key, [index]) => ['ARDEL', key, index],
  },
  stream: {
    columns: ['id', 'fields'], size: 'XLEN',
    read: async (call, key, from) => {
      const found = await call('XREVRANGE', key, from || '+', '-', 'COUNT', STREAM_PAGE);
      const last = found.length < STREAM_PAGE ? '' : `(${new TextDecoder().decode(found.at(-1)[0])}`;
      return { rows: found.map((/** @type {any[]} */ [id, fields]) => [id, ...fields]), next: last };
    },
    put: null, drop: (key, [id]) => ['XDEL', key, id],
  },
};

/** The command that describes each type of filter or sketch. @type {Record<string, string>} */
export const SKETCHES = {
  'MBbloom--': 'BF.INFO', 'MBbloomCF': 'CF.INFO', 'CMSk-TYPE': 'CMS.INFO', 'TopK-TYPE': 'TOPK.INFO', 'TDIS-TYPE': 'TDIGEST.INFO',
};
