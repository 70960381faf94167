/**
 * Keys and values are bytes. What is text is shown as text; of anything else each byte that is none has its own
 * escape, so that what was shown can be typed, and gives the same bytes.
 */

const ENCODER = new TextEncoder();
const STRICT = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** What has no picture, or changes that of its neighbours; joiners belong to letters and emoji. */
const UNSEEN = /(?!\u200c|\u200d)\p{C}|[\u2028\u2029]/u;
const UNSEEN_IN_LINES = /(?!\u200c|\u200d|[\n\t])\p{C}|[\u2028\u2029]/u;

/**
 * The text that the bytes are; null if they are none, or if not all of it could be seen.
 * @param {Uint8Array} bytes
 * @param {boolean} [lines] whether it may have several
 */
export function text(bytes, lines = false) {
  try {
    const decoded = STRICT.decode(bytes);
    return (lines ? UNSEEN_IN_LINES : UNSEEN).test(decoded) ? null : decoded;
  } catch {
    return null;
  }
}

/** Printable ASCII as it is, any other byte as \x00. @param {Uint8Array} bytes */
export function escaped(bytes) {
  let out = '';
  for (const byte of bytes) {
    out += byte === 92 ? '\\\\' : byte >= 32 && byte < 127 ? String.fromCharCode(byte)
      : `\\x${byte.toString(16).padStart(2, '0')}`;
  }
  return out;
}

/** The bytes that {@link escaped} shows; what is no escape counts as UTF-8. @param {string} shown */
export function unescaped(shown) {
  /** @type {number[]} */
  const bytes = [];
  for (const [part, hex] of shown.matchAll(/\\x([0-9a-fA-F]{2})|\\\\|[^\\]+|\\/g)) {
    if (hex !== undefined) {
      bytes.push(parseInt(hex, 16));
    } else {
      ENCODER.encode(part === '\\\\' ? '\\' : part).forEach((byte) => bytes.push(byte));
    }
  }
  return Uint8Array.from(bytes);
}

/** @param {Uint8Array} a @param {Uint8Array} b */
export function same(a, b) {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}

/** For an address. @param {Uint8Array} bytes */
export function toAddress(bytes) {
  return Array.from(bytes, (byte) => (/[\w.:-]/.test(String.fromCharCode(byte)) ? String.fromCharCode(byte)
    : `%${byte.toString(16).padStart(2, '0')}`)).join('');
}

/** @param {string} address */
export function fromAddress(address) {
  return unescaped(address.replace(/\\/g, '\\\\').replace(/%([0-9a-fA-F]{2})/g, '\\x$1'));
}

/**
 * The words of a line as redis-cli takes them: in quotes there may be blanks, in double ones escapes.
 * @param {string} line
 * @returns {Uint8Array[]}
 */
export function words(line) {
  const found = [];
  let rest = line.trim();
  while (rest !== '') {
    const quoted = /^"((?:[^"\\]|\\.)*)"(?=\s|$)|^'((?:[^'\\]|\\.)*)'(?=\s|$)/s.exec(rest);
    const bare = /^[^\s"']\S*/.exec(rest);
    const match = quoted ?? bare;
    if (match === null) {
      throw new Error('A quote is not closed, or something follows it without a blank.');
    }
    found.push(quoted?.[1] !== undefined ? unquoted(quoted[1])
      : ENCODER.encode(quoted?.[2]?.replace(/\\'/g, "'") ?? match[0]));
    rest = rest.slice(match[0].length).trimStart();
  }
  return found;
}

/** @param {string} inner */
function unquoted(inner) {
  /** @type {Record<string, string>} */
  const letters = { n: '\\x0a', r: '\\x0d', t: '\\x09', b: '\\x08', a: '\\x07' };
  return unescaped(inner.replace(/\\(x[0-9a-fA-F]{2}|.)/gs, (whole, code) => (code.length === 3 || code === '\\' ? whole
    : letters[code] ?? code)));
}
