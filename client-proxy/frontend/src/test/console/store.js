import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Reader, RespError, plain, request } from '../../main/resources/console/resp.js';

const START_MILLIS = 200_000;
const ROOT = join(import.meta.dirname, '../../../../..');

/** Three nodes and a front, started by `balsa up`, and a connection past the console. */
export class Store {
  /** @returns {Promise<Store>} */
  static async start() {
    const directory = await mkdtemp(join(tmpdir(), 'balsa-console-'));
    const command = (process.env.BALSA ?? join(ROOT, 'balsa')).split(' ');
    const port = await freePort();
    const directives = ['--', '--backup-to', join(directory, 'backups')];
    const up = spawn(command[0], [...command.slice(1), 'up', '--groups', '2', '--port', String(port), '--dir', directory, ...directives], {
      cwd: ROOT, stdio: ['ignore', 'pipe', 'inherit'],
    });
    // Whatever ends this process, nothing is left running.
    process.on('SIGTERM', () => process.exit(1));
    process.on('exit', () => up.kill());
    const address = await new Promise((resolve, reject) => {
      let said = '';
      const late = setTimeout(() => reject(new Error(`the cluster does not start: ${said}`)), START_MILLIS);
      up.on('exit', () => {
        clearTimeout(late);
        reject(new Error(`the cluster has ended: ${said}`));
      });
      up.stdout.on('data', (text) => {
        said += text;
        const console = /console +(http:\S+)/.exec(said);
        if (console !== null) {
          clearTimeout(late);
          resolve(console[1]);
        }
      });
    });
    return new Store(up, directory, port, address);
  }

  /** @param {import('node:child_process').ChildProcess} up @param {string} directory @param {number} port @param {string} address */
  constructor(up, directory, port, address) {
    this.up = up;
    this.directory = directory;
    this.address = address;
    this.port = port;
    /** @type {{words: (string | number | Uint8Array)[], resolve: (reply: any) => void, reject: (why: Error) => void}[]} */
    this.waiting = [];
    /** @type {import('node:net').Socket} */
    this.socket = connect(port, '127.0.0.1');
    this.use(this.socket);
  }

  /**
   * A busy machine costs a group its leader, and that a connection: then what was not answered is asked again.
   * @param {import('node:net').Socket} socket
   */
  use(socket) {
    this.socket = socket;
    const reader = new Reader((reply) => {
      const call = this.waiting.shift();
      if (reply instanceof RespError) {
        call?.reject(reply);
      } else {
        call?.resolve(reply);
      }
    });
    socket.on('data', (/** @type {Buffer} */ bytes) => reader.feed(bytes));
    socket.on('error', () => {});
    socket.on('close', () => this.up.killed || setTimeout(() => this.use(connect(this.port, '127.0.0.1')), 200));
    const left = this.waiting.splice(0);
    void this.call('HELLO', 3);
    left.forEach((call) => this.send(call));
  }

  /** @param {...(string | number | Uint8Array)} words @returns {Promise<any>} */
  call(...words) {
    return new Promise((resolve, reject) => this.send({ words, resolve, reject }));
  }

  /** @param {typeof this.waiting[0]} call */
  send(call) {
    this.waiting.push(call);
    this.socket.write(request(call.words));
  }

  /**
   * Halts the process that leads a group, for as long as somebody wants to look.
   * @returns {Promise<() => void>} ends it, and `balsa up` starts it again
   */
  async haltLeader() {
    const nodes = Object.values(plain(await this.call('BALSA', 'AT', '*', 'BALSA', 'STATUS')));
    const leader = nodes.find((node) => node.groups.some((/** @type {any} */ group) => group.role === 'leader'));
    process.kill(leader.pid, 'SIGSTOP');
    return () => {
      process.kill(leader.pid, 'SIGKILL');
    };
  }

  async stop() {
    this.up.removeAllListeners('exit');
    const ended = new Promise((resolve) => this.up.once('exit', resolve));
    this.up.kill('SIGTERM');
    this.socket.destroy();
    await ended;
    await rm(this.directory, { recursive: true, force: true });
  }
}

/** Low enough for the nodes' ports that are counted up from it. @returns {Promise<number>} */
async function freePort() {
  for (;;) {
    const port = 10_000 + Math.floor(Math.random() * 10_000);
    const free = await new Promise((resolve) => {
      const server = createServer().once('error', () => resolve(false)).once('listening', () => server.close(() => resolve(true)));
      server.listen(port, '127.0.0.1');
    });
    if (free) {
      return port;
    }
  }
}
