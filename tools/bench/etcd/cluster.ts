import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, type ClientHttp2Session } from 'node:http2';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { runLoad, type Load } from '../load/load.ts';
import { noise } from '../load/values.ts';
import type { LoadResult } from '../samples.ts';

const NODES = 3;
const ELECTION_TIMEOUT_MS = 30_000;
const POLL_MS = 100;
const PUT = {
  ':method': 'POST',
  ':path': '/etcdserverpb.KV/Put',
  'content-type': 'application/grpc',
  te: 'trailers',
};

/** The version of the `etcd` on the PATH, or null if there is none. */
export function etcdVersion(): string | null {
  const { error, stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
  return error === undefined ? (/\d+\.\d+\.\d+/.exec(stdout)?.[0] ?? null) : null;
}

/** Three etcd nodes on loopback, with their default settings. They use the same disk as the browser's profile. */
export class EtcdCluster {
  readonly #nodes: ChildProcess[] = [];
  #leader: ClientHttp2Session | null = null;

  private constructor(private readonly directory: string) {}

  static async open(): Promise<EtcdCluster> {
    const cluster = new EtcdCluster(await mkdtemp(join(tmpdir(), 'tabraft-etcd-')));
    try {
      await cluster.#start();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  get pids(): number[] {
    return this.#nodes.flatMap(({ pid }) => pid ?? []);
  }

  /** Writes to the leader with plain gRPC calls. The client packages for Node.js would limit the rate. */
  putLoad(load: Load): Promise<LoadResult> {
    const value = noise(load.bytes);
    return runLoad(load, (key) => this.#put(key, value));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#leader?.destroy();
    const running = this.#nodes.filter((node) => node.kill('SIGKILL'));
    await Promise.all(running.map((node) => once(node, 'exit')));
    await rm(this.directory, { recursive: true, force: true });
  }

  async #start(): Promise<void> {
    const urls = await freeUrls(2 * NODES);
    const peers = urls.splice(NODES);
    for (const [at, url] of urls.entries()) {
      const flags = {
        name: `node${at}`,
        'data-dir': join(this.directory, String(at)),
        'listen-client-urls': url,
        'advertise-client-urls': url,
        'listen-peer-urls': peers[at],
        'initial-advertise-peer-urls': peers[at],
        'initial-cluster': peers.map((peer, other) => `node${other}=${peer}`).join(),
      };
      const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
      this.#nodes.push(spawn('etcd', args, { stdio: 'ignore' }));
    }
    // An error of the connection also fails its calls.
    this.#leader = connect(await findLeader(urls)).on('error', () => undefined);
  }

  #put(key: string, value: string): Promise<void> {
    return new Promise((resolve, reject) => {
      let status: unknown = 'no response';
      const onHeaders = (headers: Record<string, unknown>): void => {
        status = headers['grpc-status'];
      };
      this.#leader
        ?.request(PUT)
        .on('response', onHeaders)
        .on('trailers', onHeaders)
        .on('error', reject)
        .on('close', () =>
          status === '0' ? resolve() : reject(new Error(`etcd gave the gRPC status ${String(status)}`)),
        )
        .resume()
        .end(putRequest(key, value));
    });
  }
}

/** A gRPC frame with a `PutRequest`. Both fields must be ASCII and shorter than 128 bytes. */
function putRequest(key: string, value: string): Buffer {
  const fields = `\x0a${String.fromCharCode(key.length)}${key}\x12${String.fromCharCode(value.length)}${value}`;
  const frame = Buffer.from(`\0\0\0\0\0${fields}`, 'latin1');
  frame.writeUInt32BE(fields.length, 1);
  return frame;
}

async function freeUrls(count: number): Promise<string[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const urls = servers.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return urls;
}

async function findLeader(urls: readonly string[]): Promise<string> {
  const deadline = performance.now() + ELECTION_TIMEOUT_MS;
  while (performance.now() < deadline) {
    for (const url of urls) {
      // A node refuses connections while it starts.
      const response = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(1000) }).catch(() => null);
      if (/^etcd_server_is_leader 1$/m.test((await response?.text()) ?? '')) return url;
    }
    await pause(POLL_MS);
  }
  throw new Error(`etcd has not elected a leader within ${ELECTION_TIMEOUT_MS / 1000} s.`);
}
