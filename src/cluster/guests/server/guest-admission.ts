import * as v from 'valibot';
import { Budget } from '../../../base/budget.ts';
import type { InvitationTerms } from '../../api/types.ts';
import { guestIdOf, tabOf, type Grant } from '../protocol/grants.ts';
import { MessageStream, type LineLimits } from '../protocol/message-stream.ts';
import type { Wire } from '../network/network.ts';
import {
  createRequestSchema,
  GUEST_PROTOCOL,
  MAX_REQUEST_CHARS,
  type MemberMessage,
  type Refusal,
  type RequestOf,
} from '../protocol/messages.ts';
import type { ServingMember } from './session/serving-member.ts';
import { readTerms } from './session/read-terms.ts';
import { GuestSession } from './session/guest-session.ts';

/** The most tabs of guests that one member serves, and the most of one guest. */
const MAX_SESSIONS = 256;
const MAX_TABS = 8;
/** The most connections that wait for their admission. A further one displaces the oldest. */
const MAX_VISITORS = 256;
/** A connection may wait this long. It may have to find a WebRTC path first. */
const VISIT_TICKS = 30;
const MAX_HELLO_CHARS = 1024;
/** Characters a second, and at once, from and to each guest. A request counts as more than its text (`session.ts`). */
const INPUT = [256 * 1024, 1024 * 1024] as const;
const OUTPUT = [1024 * 1024, 4 * 1024 * 1024] as const;

const REQUESTS = createRequestSchema();

interface LobbyDeps {
  digest(text: string): Promise<string>;
  clusterId(): string;
  canServe(): boolean;
  /** A connection has come or gone. */
  onChange(): void;
}

/** The connections of guests to this member. It decides who gets a session. */
export class GuestAdmission<V> {
  /** By the name of their tab. */
  readonly sessions = new Map<string, GuestSession<V>>();
  /** The lines without a session, oldest first, with their age in ticks. */
  readonly #visitors = new Map<MessageStream, number>();

  constructor(
    private readonly host: ServingMember<V>,
    private readonly deps: LobbyDeps,
  ) {}

  get isEmpty(): boolean {
    return this.sessions.size + this.#visitors.size === 0;
  }

  onWire(wire: Wire): void {
    const { clock } = this.host.data.deps.platform;
    const limits = {
      messageChars: MAX_HELLO_CHARS,
      input: new Budget(clock, ...INPUT),
      output: new Budget(clock, ...OUTPUT),
    };
    let session: GuestSession<V> | undefined;
    let hasGreeted = false;
    const onMessage = (message: unknown): void => {
      if (session) session.handle(v.parse(REQUESTS, message));
      else if (hasGreeted) throw new Error('A guest has to wait for its welcome.');
      else this.#greet(line, message, limits, (admitted) => (session = admitted));
      hasGreeted = true;
    };
    const onEnd = (): void => (session ? session.end() : this.#turnAway(line));
    const line: MessageStream = new MessageStream(
      wire,
      clock,
      { onMessage, onEnd, isBusy: () => session?.isBusy === true },
      limits,
    );
    const [oldest] = this.#visitors.keys();
    if (oldest && this.#visitors.size >= MAX_VISITORS) this.#turnAway(oldest, 'full');
    this.#visitors.set(line, 0);
    this.deps.onChange();
  }

  tick(): void {
    for (const [line, ticks] of this.#visitors) {
      this.#visitors.set(line, ticks + 1);
      if (ticks >= VISIT_TICKS) this.#turnAway(line);
      else line.tick();
    }
    for (const session of this.sessions.values()) session.tick();
  }

  dismissAll(reason?: Refusal): void {
    for (const line of this.#visitors.keys()) this.#turnAway(line, reason);
    for (const session of this.sessions.values()) session.end(reason);
  }

  #turnAway(line: MessageStream, reason?: Refusal): void {
    this.#visitors.delete(line);
    line.close(reason && ({ type: 'refused', reason } satisfies MemberMessage));
  }

  /** Throws unless the message is a `hello`. */
  #greet(line: MessageStream, message: unknown, limits: LineLimits, onSession: (session: GuestSession<V>) => void): void {
    if (!v.is(v.object({ version: v.literal(GUEST_PROTOCOL) }), message)) {
      this.#turnAway(line, 'version');
      return;
    }
    const hello = v.parse(REQUESTS, message);
    if (hello.type !== 'hello') throw new Error('A guest has to begin with hello.');
    const admit = async (): Promise<void> => {
      const checked = await this.#check(line, hello);
      const refusal =
        typeof checked === 'string' ? checked : line.isClosed ? 'no-path' : this.#makeRoom(checked);
      if (typeof checked === 'string' || refusal !== null) this.#turnAway(line, refusal ?? undefined);
      else this.#welcome(line, checked, limits, onSession);
    };
    admit().catch(() => this.#turnAway(line, 'no-quorum'));
  }

  async #check(line: MessageStream, { token, secret, tab }: RequestOf<'hello'>): Promise<AdmittedGuest | Refusal> {
    const { host, deps } = this;
    if (!deps.canServe()) return 'no-quorum';
    const [invitation = '', guest = '', history = ''] = await Promise.all(
      [token, secret, deps.clusterId()].map((text) => deps.digest(text)),
    );
    const grant = { invitation, guest: guestIdOf(guest) };
    const terms = await host.data.withOwnTimeout((timeoutMs) => readTerms(host, grant, { timeoutMs }));
    if (terms === null) return 'revoked';
    if (line.isClosed || !(await line.wire.admit())) return 'no-path';
    return { grant, terms, history, tab: tabOf(grant, tab) };
  }

  /** A full member drops a guest of the invitation that has the most. So the guests of one link cannot lock out the others. */
  #makeRoom({ grant, tab }: AdmittedGuest): Refusal | null {
    this.sessions.get(tab)?.end();
    const all = [...this.sessions.values()];
    if (all.filter((session) => session.grant.guest === grant.guest).length >= MAX_TABS) return 'full';
    if (all.length < MAX_SESSIONS) return null;
    const counts = new Map<string, number>();
    for (const {
      grant: { invitation },
    } of all)
      counts.set(invitation, (counts.get(invitation) ?? 0) + 1);
    const most = Math.max(...counts.values());
    if (most <= (counts.get(grant.invitation) ?? 0) + 1) return 'full';
    all.findLast((session) => counts.get(session.grant.invitation) === most)?.end('full');
    return null;
  }

  #welcome(
    line: MessageStream,
    admission: AdmittedGuest,
    limits: LineLimits,
    onSession: (session: GuestSession<V>) => void,
  ): void {
    const { terms, history, tab } = admission;
    const session = new GuestSession(this.host, line, { ...admission, input: limits.input }, () => {
      this.sessions.delete(tab);
      this.deps.onChange();
    });
    this.#visitors.delete(line);
    this.sessions.set(tab, session);
    onSession(session);
    limits.messageChars = MAX_REQUEST_CHARS;
    line.send({
      type: 'welcome',
      terms,
      history,
      time: this.host.sharedClock.estimate(),
    } satisfies MemberMessage);
    this.deps.onChange();
  }
}

interface AdmittedGuest {
  readonly grant: Grant;
  readonly terms: InvitationTerms;
  readonly history: string;
  readonly tab: string;
}
