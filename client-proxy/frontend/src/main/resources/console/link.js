import { Reader, RespError, joined, request } from './resp.js';

const FRAME_BYTES = 512 << 10;
const CUT = 'The connection was closed before the reply arrived.';

/**
 * An ordinary client connection, carried over a WebSocket. Commands issued in the same task, or before the socket is
 * open, are pipelined.
 */
export class Link {
  /** @type {{resolve: (reply: any) => void, reject: (why: Error) => void}[]} */
  #waiting = [];
  /** @type {Uint8Array[]} */
  #leaving = [];
  #closed = false;

  constructor() {
    const address = new URL('resp', document.baseURI);
    address.protocol = address.protocol.replace('http', 'ws');
    address.hash = '';
    const socket = new WebSocket(address);
    socket.binaryType = 'arraybuffer';
    this.socket = socket;
    /** Called once, when the connection has closed. */
    this.onClose = () => {};
    const reader = new Reader((reply) => {
      const call = this.#waiting.shift();
      if (reply instanceof RespError) {
        call?.reject(reply);
      } else {
        call?.resolve(reply);
      }
    });
    let opened = false;
    socket.onopen = () => {
      opened = true;
      this.#send();
    };
    socket.onmessage = (event) => reader.feed(new Uint8Array(event.data));
    socket.onclose = () => this.#end(opened ? CUT : 'Cannot connect to the server.');
  }

  /**
   * Sends a command and returns its reply. An error reply rejects the promise.
   * @param {...(string | number | Uint8Array)} words
   * @returns {Promise<any>}
   */
  call(...words) {
    if (this.#closed) {
      return Promise.reject(new Error('The connection is closed.'));
    }
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      if (this.#leaving.push(request(words)) === 1) {
        queueMicrotask(() => this.#send());
      }
    });
  }

  #send() {
    if (this.socket.readyState === WebSocket.OPEN) {
      const bytes = joined(this.#leaving.splice(0));
      for (let at = 0; at < bytes.length; at += FRAME_BYTES) {
        this.socket.send(bytes.subarray(at, at + FRAME_BYTES));
      }
    }
  }

  close() {
    this.onClose = () => {};
    this.socket.close();
    this.#end(CUT);
  }

  /** @param {string} why */
  #end(why) {
    if (!this.#closed) {
      this.#closed = true;
      const left = this.#waiting.splice(0);
      left.forEach((call) => call.reject(new Error(why)));
      this.onClose();
    }
  }
}
