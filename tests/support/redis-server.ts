import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createClient } from '@redis/client';
import { findFreePort } from './free-port.ts';
import { findProgram } from './programs.ts';

export const REDIS_SERVER = findProgram('redis-server');

/** A Redis that stores nothing. It can go away and come back on its port. */
export class RedisServer {
  #child: ChildProcess | null = null;
  #port = 0;

  get url(): string {
    return `redis://127.0.0.1:${this.#port}`;
  }

  get port(): number {
    return this.#port;
  }

  get isRunning(): boolean {
    return this.#child !== null;
  }

  /** Sends one command on a connection of its own. */
  async command(...words: string[]): Promise<unknown> {
    const client = await createClient({ url: this.url, RESP: 2 }).connect();
    try {
      return await client.sendCommand(words);
    } finally {
      client.destroy();
    }
  }

  async start(options: readonly string[] = []): Promise<void> {
    if (REDIS_SERVER === undefined) throw new Error('There is no redis-server.');
    if (this.#port === 0) this.#port = await findFreePort();
    const args = ['--port', String(this.#port), '--bind', '127.0.0.1', '--save', '', '--appendonly', 'no'];
    const child = spawn(REDIS_SERVER, [...args, ...options], { stdio: ['ignore', 'pipe', 'inherit'] });
    this.#child = child;
    let output = '';
    for await (const chunk of child.stdout) {
      output += String(chunk);
      if (output.includes('Ready to accept connections')) break;
    }
    if (child.exitCode !== null) throw new Error(`redis-server ended: ${output}`);
  }

  async stop(): Promise<void> {
    if (this.#child?.exitCode !== null) return;
    this.#child.kill('SIGKILL');
    await once(this.#child, 'exit');
    this.#child = null;
  }
}
