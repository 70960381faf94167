/**
 * Keys and values are bytes. Valid text is displayed as text. Otherwise each non-printable byte is escaped, so that
 * typing the displayed form reproduces the same bytes.
 */

const ENCODER = new TextEncoder();
const STRICT = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** Invisible characters and those that affect their neighbours, except the joiners that letters and emoji need. */
const UNSEEN = /(?!\u200c|\u200d)\p{C}|[\u2028\u2029]/u;
const UNSEEN_IN_LINES = /(?!\u200c|\u200d|[\n\t])\p{C}|[\u2028\u2029]/u;

/**
 * Decodes the bytes; returns null if they are not valid UTF-8 or contain invisible characters.
 * @param {Uint8Array} bytes
 * @param {boolean} [lines] whether line feeds and tabs are allowed
 */
export function text(bytes, lines = false) {
  try {
    const decoded = STRICT.decode(bytes);
    return (lines ? UNSEEN_IN_LINES : UNSEEN).test(decoded) ? null : decoded;
  } catch {
    return null;
  }
}

/** Keeps printable ASCII and escapes any other byte as \x00. @param {Uint8Array} bytes */
export function escaped(bytes) {
  let out = '';
  for (const byte of bytes) {
    out += byte === 92 ? '\\\\' : byte >= 32 && byte < 127 ? String.fromCharCode(byte)
      : `\\x${byte.toString(16).padStart(2, '0')}`;
  }
  return out;
}

/** The inverse of {@link escaped}; text outside escapes is encoded as UTF-8. @param {string} shown */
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

/** Percent-encodes the bytes for a URL. @param {Uint8Array} bytes */
export function toAddress(bytes) {
  return Array.from(bytes, (byte) => (/[\w.:-]/.test(String.fromCharCode(byte)) ? String.fromCharCode(byte)
    : `%${byte.toString(16).padStart(2, '0')}`)).join('');
}

/** @param {string} address */
export function fromAddress(address) {
  return unescaped(address.replace(/\\/g, '\\\\').replace(/%([0-9a-fA-F]{2})/g, '\\x$1'));
}

/**
 * Splits a line as redis-cli does: quoted arguments may contain spaces, and double-quoted ones escapes.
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
      throw new Error('Unbalanced quotes, or no space after a closing quote.');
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
