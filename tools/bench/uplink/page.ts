/** An app that transfers megabytes, and counts how often that disrupts its ordinary work. */

import { openCluster, type Cluster } from '../../../src/rooms/library/index.ts';
import type { Upload } from './workloads.ts';

const SMALL_WRITE_INTERVAL_MS = 500;
/** The library would compress text from a smaller alphabet, and send less than the payload. */
const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

export interface Observed {
  readonly newTerms: number;
  readonly lostLocks: number;
  readonly outages: number;
  readonly smallWrites: number;
  readonly failedWrites: number;
  readonly slowestWriteMs: number;
}

declare global {
  interface Window {
    openUplinkApp(invitation: string, quorum?: 'fixed' | 'dynamic'): Promise<UplinkApp>;
  }
}

export class UplinkApp {
  constructor(
    readonly room: Cluster,
    private readonly term: () => number,
  ) {}

  /** Whether the room has placed its votes, and this tab reaches the others over `path`. */
  async isSettled(path: string, members: number): Promise<boolean> {
    const { links } = await this.room.diagnose();
    const voters = this.room.status.members.filter(({ kind }) => kind === 'voter');
    if (voters.length !== (members < 3 ? 1 : 3)) return false;
    return links.length >= members - 1 && links.every((link) => link.path === path);
  }

  /** Uses the default timeout, as the manual advises. */
  async upload({ values, valueBytes, perTransaction, inFlight }: Upload): Promise<void> {
    const keys = Array.from({ length: values }, (_, index) => keyOf(index));
    const writeRest = async (): Promise<void> => {
      while (keys.length > 0) {
        const then = keys.splice(0, perTransaction).map((put) => ({ put, value: randomText(valueBytes) }));
        await this.room.transact({ then });
      }
    };
    await Promise.all(Array.from({ length: inFlight }, writeRest));
  }

  /** Resolves once this tab's replica has the upload's last value. */
  async received({ values }: Upload): Promise<void> {
    const view = this.room.live({ key: keyOf(values - 1) });
    await new Promise<void>((resolve) => {
      view.subscribe(({ entries }) => {
        if (entries.length > 0) resolve();
      });
    });
  }

  /** Holds a lock and makes small writes, until the returned function is called. */
  async startWork(): Promise<() => Promise<Observed>> {
    const { room } = this;
    const firstTerm = this.term();
    const lock = await new Promise<{ readonly signal: AbortSignal }>((resolve, reject) => {
      room.locks.request(room.self.id, (held) => new Promise(() => resolve(held))).catch(reject);
    });
    let outages = 0;
    let wasReady = true;
    room.addEventListener('change', ({ status: { phase } }) => {
      if (wasReady && phase !== 'ready') outages += 1;
      wasReady = phase === 'ready';
    });
    let failedWrites = 0;
    const writes: Promise<number>[] = [];
    const timer = setInterval(() => {
      const calledAt = performance.now();
      const write = room.put(`note/${room.self.id}`, String(writes.length)).catch(() => (failedWrites += 1));
      writes.push(write.then(() => performance.now() - calledAt));
    }, SMALL_WRITE_INTERVAL_MS);
    return async () => {
      clearInterval(timer);
      const slowestWriteMs = Math.max(...(await Promise.all(writes)));
      const lostLocks = Number(lock.signal.aborted);
      return {
        newTerms: this.term() - firstTerm,
        lostLocks,
        outages,
        smallWrites: writes.length,
        failedWrites,
        slowestWriteMs,
      };
    };
  }
}

function keyOf(index: number): string {
  return `data/${index}`;
}

/** Must be fast: a relayed leader sends no heartbeats while its page is blocked. */
function randomText(length: number): string {
  const bytes = crypto.getRandomValues(new Uint8Array(length));
  for (let index = 0; index < length; index += 1)
    bytes[index] = BASE64.charCodeAt((bytes[index] ?? 0) % BASE64.length);
  return new TextDecoder().decode(bytes);
}

window.openUplinkApp = async (invitation, quorum) => {
  let term = 0;
  const room = await openCluster({
    app: 'uplink',
    signaling: '/signaling',
    invitation,
    ...(quorum !== undefined && { quorum }),
    logger: (event) => {
      if (event.type === 'election') term = event.term;
    },
  });
  return new UplinkApp(room, () => term);
};
