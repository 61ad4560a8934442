import type { Recorder } from '../../instruments/check/history/recorder.ts';
import type { LockMode } from '../../core/kv/lock-mode.ts';
import type { LockRequest } from '../../core/kv/locks.ts';
import type { AssembledParts } from '../common/assembled-parts.ts';
import type { Process } from '../common/scheduler.ts';
import { STOLEN, Tokens } from '../workload/tokens.ts';
import type { InvariantName } from '../common/invariant-names.ts';

/** A record that a node believes that it holds a lock. */
interface Claim {
  readonly name: string;
  readonly mode: LockMode;
  readonly token: number;
  readonly process: Process;
  /** Records the end of the claim in the history. Set to null once it has done so. */
  recorder: Recorder | null;
}

interface ClaimsParts {
  readonly createRecorder: () => Recorder;
  readonly count: (what: string) => void;
  readonly violate: (invariant: InvariantName, detail: string) => void;
}

/**
 * Checks and records what nodes tell their pages about locks. A page gives up a lock before its node does. So the clients
 * cannot detect a node that keeps a lock too long, but this class can.
 */
export class LockClaims {
  readonly #claims = new Set<Claim>();
  readonly #tokens = new Tokens();
  /** The id of the request that was granted each combination of lock and token. */
  readonly #holders = new Map<string, number>();

  constructor(private readonly parts: ClaimsParts) {}

  /** The claims of running nodes. A dead or frozen node cannot know that it has lost its locks. */
  get active(): Claim[] {
    return [...this.#claims].filter(({ process }) => process.isAlive && !process.isFrozen);
  }

  follow({ process, node: { locks } }: AssembledParts): void {
    const request = locks.request.bind(locks);
    locks.request = (name, wish, timeoutMs, notify) => {
      // Without a response, the request stays open in the history, because it may still be in the queue.
      const asked = { f: 'acquire', key: name, value: wish } as const;
      const recorder = this.parts.createRecorder();
      recorder.record('invoke', asked);
      let claim: Claim | null = null;
      let isReleased = false;
      const release = request(name, wish, timeoutMs, (message) => {
        this.parts.count(`lock ${message.type}`);
        if (message.type === 'unavailable') recorder.record('ok', asked, { value: null, applied: false });
        if (message.type === 'queued') return;
        if (message.type !== 'granted') this.#end(claim, 'lose');
        else if (!isReleased) {
          claim = { name, mode: wish.mode, token: message.token, process, recorder };
          this.#recordLosses();
          recorder.record('ok', asked, { value: message.token });
          this.#grant(claim);
        }
        notify(message);
      });
      return (done) => {
        isReleased = true;
        this.#end(claim, 'release');
        release(done);
      };
    };
  }

  /** Checks a lock's queue after a node has applied an entry that changed it. */
  checkQueue(name: string, queue: readonly LockRequest[]): void {
    const { violate } = this.parts;
    const holders = queue.filter(({ token }) => token !== null);
    const isShared = holders.every(({ mode }) => mode === 'shared');
    if (holders.length > 1 && !isShared)
      violate('a lock has one holder', `${holders.length} requests hold "${name}"`);
    for (const [at, { id, token, mode }] of queue.entries()) {
      const before = queue[at - 1];
      if (token === null && before?.token === null && before.id > id)
        violate('first come, first served', `request ${before.id} for "${name}" is ahead of ${id}`);
      if (token === null || mode === 'shared') continue;
      const known = this.#holders.get(`${name} ${token}`) ?? id;
      this.#holders.set(`${name} ${token}`, known);
      if (known !== id)
        violate('one holder a token', `requests ${known} and ${id} got "${name}" with token ${token}`);
    }
  }

  #grant(claim: Claim): void {
    const { violate } = this.parts;
    const { name, mode, token } = claim;
    const other = this.active.find((held) => held.name === name && [held.mode, mode].includes('exclusive'));
    if (other !== undefined && name !== STOLEN)
      violate(
        'a lock has one holder',
        `"${name}" is held with the tokens ${other.token} and ${token} at once`,
      );
    const rival = this.#tokens.rivalOf(claim);
    if (token <= rival)
      violate('tokens rise', `"${name}" was held with token ${rival} before token ${token}`);
    this.#tokens.add(claim);
    this.#claims.add(claim);
  }

  #recordLosses(): void {
    for (const claim of this.#claims) {
      if (!claim.process.isAlive) this.#end(claim, 'lose');
      else if (claim.process.isFrozen) recordEnd(claim, 'lose');
    }
  }

  #end(claim: Claim | null, how: 'release' | 'lose'): void {
    if (claim !== null && this.#claims.delete(claim)) recordEnd(claim, how);
  }
}

/**
 * Records that a claim has ended. The operation gets no response, because the lock may become free at any later time.
 */
function recordEnd(claim: Claim, how: 'release' | 'lose'): void {
  claim.recorder?.record('invoke', { f: how, key: claim.name, value: claim.token });
  claim.recorder = null;
}
