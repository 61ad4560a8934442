import type { Clock } from '../../../../shared/base/clock.ts';
import type { GuestKeys, GuestNetwork, ListeningMember, MemberSearch } from '../network/network.ts';
import { MessageStream, TICK_MS } from '../protocol/message-stream.ts';
import type { OriginAnswer, OriginQuestion, Refused } from '../protocol/messages.ts';

/** How often to query a member of another cluster, which may gain a quorum at any time. */
const REPEAT_MS = 5000;

/**
 * Computes a proof of membership. Its prefix differs from the one in `roomKeyOf`, so the signaling server cannot use
 * the room key, which it knows, as a proof.
 */
export function proofOf(network: GuestNetwork, { secret }: GuestKeys): Promise<string> {
  return network.digest(`tabraft 1 origin ${secret}`);
}

interface ProbeDeps {
  readonly clock: Clock;
  readonly origin: string;
  readonly proof: Promise<string>;
  search(onChange: () => void): MemberSearch;
  /** Called when a cluster with a different origin id is found to have a quorum. */
  onFork(): void;
}

interface AskedMember {
  readonly stream: MessageStream;
  readonly askedAt: number;
  /** True if the member need not be asked again, because it has the same origin. */
  isSettled: boolean;
}

/**
 * Looks for other clusters that accept the same guest links as this restored cluster (docs/decisions/recovery.md). Such
 * clusters share only the signaling room for guests, in which members cannot see each other. The probe therefore joins
 * that room as a guest, and asks each member whether it has the same origin id.
 */
export class OriginProbe {
  readonly #search: MemberSearch;
  /** The members that have been queried, keyed by member id. */
  readonly #asked = new Map<string, AskedMember>();
  /** Cancels the tick timer. Null if no timer is set, because no member needs to be queried again. */
  #cancelTick: (() => void) | null = null;
  #isClosed = false;

  constructor(private readonly deps: ProbeDeps) {
    this.#search = deps.search(() => deps.clock.soon(() => this.#review()));
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTick?.();
    this.#search.close();
  }

  #review(): void {
    if (this.#isClosed) return;
    const { clock } = this.deps;
    const { members } = this.#search;
    for (const [id, { stream, askedAt, isSettled }] of this.#asked) {
      const isDue = !isSettled && stream.isClosed && clock.now() - askedAt >= REPEAT_MS;
      if (isDue || !members.some((member) => member.id === id)) this.#asked.delete(id);
    }
    for (const member of members) if (!this.#asked.has(member.id)) this.#ask(member);
    if ([...this.#asked.values()].some(({ isSettled }) => !isSettled))
      this.#cancelTick ??= clock.after(TICK_MS, () => this.#tick());
  }

  #tick(): void {
    this.#cancelTick = null;
    for (const { stream } of this.#asked.values()) stream.tick();
    this.#review();
  }

  #ask(member: ListeningMember): void {
    const { clock, origin } = this.deps;
    const stream = new MessageStream(this.#search.dial(member), clock, {
      onMessage: (answer) => this.#onAnswer(asked, answer as OriginAnswer | Refused),
      onEnd: () => undefined,
    });
    const asked: AskedMember = { stream, askedAt: clock.now(), isSettled: false };
    this.#asked.set(member.id, asked);
    void this.deps.proof.then((proof) =>
      stream.send({ type: 'origin', origin, proof } satisfies OriginQuestion),
    );
  }

  #onAnswer(asked: AskedMember, answer: OriginAnswer | Refused): void {
    asked.stream.close();
    if (answer.type === 'refused') return;
    if (answer.isSame) asked.isSettled = true;
    else this.deps.onFork();
  }
}
