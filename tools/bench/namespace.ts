import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmod, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { basename, join } from 'node:path';

/** A machine of its own, as far as the network goes. It needs Linux and root. */
export class Namespace {
  readonly #servers: Server[] = [];

  private constructor(private readonly holder: ChildProcess) {}

  static async create(): Promise<Namespace> {
    // A namespace lasts as long as a process is in it. This one ends with its input, and so with the test at the latest.
    const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo ready; exec cat']);
    await once(holder.stdout, 'data');
    const namespace = new Namespace(holder);
    namespace.run('ip', 'link', 'set', 'lo', 'up');
    return namespace;
  }

  get #enter(): string {
    return `--net=/proc/${this.holder.pid ?? ''}/ns/net`;
  }

  run(...command: string[]): void {
    execFileSync('nsenter', [this.#enter, ...command]);
  }

  /** Adds a wire. Its end `outer` is in the test's namespace, and its end `inner` has the address. */
  addWire(outer: string, inner: string, address: string): void {
    const ip = (...args: string[]): void => void execFileSync('ip', args);
    ip('link', 'add', outer, 'type', 'veth', 'peer', 'name', inner, 'netns', String(this.holder.pid));
    // An IPv6 address would appear a second or two later, and a browser would then abort what it is loading.
    ip('link', 'set', outer, 'addrgenmode', 'none');
    ip('link', 'set', outer, 'up');
    this.run('ip', 'link', 'set', inner, 'addrgenmode', 'none');
    this.run('ip', 'address', 'add', address, 'dev', inner);
    this.run('ip', 'link', 'set', inner, 'up');
  }

  /** Moves an interface from the caller's namespace into this one. */
  adopt(name: string): void {
    execFileSync('ip', ['link', 'set', name, 'netns', String(this.holder.pid)]);
  }

  /** Writes a script into the folder that runs the program here. Resolves with its path. */
  async wrap(program: string, folder: string): Promise<string> {
    const script = join(folder, `${basename(program)}-${this.holder.pid ?? ''}`);
    await writeFile(script, `#!/bin/sh\nexec nsenter ${this.#enter} '${program}' "$@"\n`);
    await chmod(script, 0o755);
    return script;
  }

  /** Leads this port of the test's loopback interface to the same port here. */
  async forward(port: number): Promise<void> {
    const pipe = `process.stdin.pipe(require('node:net').connect(${port}, '127.0.0.1')).pipe(process.stdout)`;
    const server = createServer((socket) => {
      const { stdin, stdout } = spawn('nsenter', [this.#enter, process.execPath, '-e', pipe]);
      for (const stream of [socket, stdin]) stream.on('error', () => socket.destroy());
      socket.on('close', () => stdin.end()).pipe(stdin);
      stdout.pipe(socket);
    });
    this.#servers.push(server);
    await once(server.listen(port, '127.0.0.1'), 'listening');
  }

  close(): void {
    for (const server of this.#servers) server.close();
    this.holder.kill();
  }
}
