/**
 * RESP3 as values: bulk strings are bytes (Uint8Array), simple strings text, maps {@link Pairs}.
 * @typedef {string | number | bigint | boolean | null | Uint8Array | RespError | Pairs | any[]} Value
 */

const CR = 13;
const ENCODER = new TextEncoder();
const DECODER = new TextDecoder();

/** An error reply. */
export class RespError extends Error {
  /** The first word: NOPERM, WRONGPASS, ERR. */
  get code() {
    return this.message.split(' ', 1)[0];
  }
}

/** A map that keeps the order of the reply. Its keys may be bytes. */
export class Pairs {
  /** @param {[Value, Value][]} entries */
  constructor(entries) {
    this.entries = entries;
  }
}

/** An out-of-band push message. */
class Push extends Array {}

/**
 * Encodes a request.
 * @param {(string | number | Uint8Array)[]} words
 * @returns {Uint8Array<ArrayBuffer>}
 */
export function request(words) {
  /** @type {Uint8Array[]} */
  const parts = [ENCODER.encode(`*${words.length}\r\n`)];
  for (const word of words) {
    const bytes = word instanceof Uint8Array ? word : ENCODER.encode(String(word));
    parts.push(ENCODER.encode(`$${bytes.length}\r\n`), bytes, ENCODER.encode('\r\n'));
  }
  return joined(parts);
}

/** @param {Uint8Array[]} parts */
export function joined(parts) {
  const whole = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** An incremental reply parser. A reply may arrive in any number of chunks; parsed elements are not parsed again. */
export class Reader {
  /** @param {(reply: Value) => void} onReply */
  constructor(onReply) {
    this.onReply = onReply;
    /** @type {Uint8Array} */
    this.bytes = new Uint8Array(1 << 16);
    this.at = 0;
    this.end = 0;
    /** @type {{kind: string, left: number, items: any[]}[]} incomplete collections, outermost first */
    this.open = [];
  }

  /** @param {Uint8Array} chunk */
  feed(chunk) {
    this.#keep(chunk);
    for (let item = this.#item(); item !== undefined; item = this.#item()) {
      this.#add(item.value);
    }
  }

  /** @param {Uint8Array} chunk */
  #keep(chunk) {
    const unread = this.end - this.at;
    if (this.end + chunk.length > this.bytes.length) {
      const room = unread + chunk.length > this.bytes.length
        ? new Uint8Array(2 * (unread + chunk.length)) : this.bytes;
      room.set(this.bytes.subarray(this.at, this.end));
      this.bytes = room;
      this.at = 0;
      this.end = unread;
    }
    this.bytes.set(chunk, this.end);
    this.end += chunk.length;
  }

  /**
   * Returns the next scalar or empty collection, or undefined if more input is needed.
   * @returns {{value: Value} | undefined}
   */
  #item() {
    for (;;) {
      const cr = this.bytes.indexOf(CR, this.at);
      if (cr < 0 || cr + 1 >= this.end) {
        return undefined;
      }
      const kind = String.fromCharCode(this.bytes[this.at]);
      const line = DECODER.decode(this.bytes.subarray(this.at + 1, cr));
      const next = cr + 2;
      if ('$=!'.includes(kind) && line !== '-1') {
        const size = Number(line);
        if (next + size + 2 > this.end) {
          return undefined;
        }
        this.at = next + size + 2;
        return { value: bulk(kind, this.bytes.slice(next, next + size)) };
      }
      this.at = next;
      const size = Number(line);
      if ('*~%>|'.includes(kind) && size > 0) {
        this.open.push({ kind, left: '%|'.includes(kind) ? 2 * size : size, items: [] });
      } else {
        return { value: '*~%>|'.includes(kind) ? collection(kind, size < 0 ? null : []) : simple(kind, line) };
      }
    }
  }

  /** @param {Value} value */
  #add(value) {
    let whole = value;
    for (let outer = this.open.at(-1); outer !== undefined; outer = this.open.at(-1)) {
      outer.items.push(whole);
      outer.left--;
      if (outer.left > 0) {
        return;
      }
      this.open.pop();
      if (outer.kind === '|') {
        return;
      }
      whole = collection(outer.kind, outer.items);
    }
    if (!(whole instanceof Push)) {
      this.onReply(whole);
    }
  }
}

/** @param {string} kind @param {Uint8Array} bytes @returns {Value} */
function bulk(kind, bytes) {
  return kind === '!' ? new RespError(DECODER.decode(bytes)) : kind === '=' ? bytes.slice(4) : bytes;
}

/** @param {string} kind @param {string} line @returns {Value} */
function simple(kind, line) {
  switch (kind) {
    case '+': return line;
    case '-': return new RespError(line);
    case ':': return Number.isSafeInteger(Number(line)) ? Number(line) : BigInt(line);
    case ',': return Number(line.replace('inf', 'Infinity'));
    case '(': return BigInt(line);
    case '#': return line === 't';
    case '_':
    case '$': return null;
    default: throw new Error(`unknown RESP type ${kind}`);
  }
}

/** @param {string} kind @param {any[] | null} items @returns {Value} */
function collection(kind, items) {
  if (items === null) {
    return null;
  }
  if (kind === '%') {
    return new Pairs(items.flatMap((item, i) => (i % 2 === 0 ? [[item, items[i + 1]]] : [])));
  }
  return kind === '>' ? Push.from(items) : items;
}

/**
 * Converts a textual reply: bytes become strings, and maps become objects.
 * @param {Value} value
 * @returns {any}
 */
export function plain(value) {
  if (value instanceof Uint8Array) {
    return DECODER.decode(value);
  }
  if (value instanceof Pairs) {
    return Object.fromEntries(value.entries.map(([name, item]) => [plain(name), plain(item)]));
  }
  return Array.isArray(value) ? value.map(plain) : value;
}
