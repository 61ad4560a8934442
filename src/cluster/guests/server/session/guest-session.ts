import type { KeyRange } from '../../../../core/kv/range.ts';
import { checkValue } from '../../../../base/text-checks.ts';
import { MAX_GUEST_CALLS, type Request } from '../../../seam/action-protocol.ts';
import { Budget } from '../../../../base/budget.ts';
import { costOf, MAX_VALUE_BYTES, RATE, type Message } from '../../../topics/channels.ts';
import type { Rights } from '../../../api/types.ts';
import type { Grant } from '../../protocol/grants.ts';
import type { MessageStream } from '../../protocol/message-stream.ts';
import type { GuestRequest, MemberMessage, Refusal, RequestOf } from '../../protocol/messages.ts';
import { Permit, type Want } from '../../protocol/rights.ts';
import type { ServingMember } from './serving-member.ts';
import { readTerms } from './read-terms.ts';
import { PresenceHandler } from './presence-handler.ts';
import { WatchHandler } from './watch-handler.ts';
import type { SessionContext } from './session-context.ts';

/** What a request counts beyond its text, against the 256 K characters a second that a guest may send. */
const COST = { key: 512, range: 8192, watch: 8192, presence: 8192, newCall: 4096 };
/** So many tasks run at once. No further request is read while so many wait. */
const MAX_RUNNING = 4;
const MAX_WAITING = 64;
/** A guest that is this far behind misses the messages of channels. */
const MAX_LOSSY_CHARS = 32 * 1024;
/** A message on a channel counts once for so many guests that get it. */
const AUDIENCE_UNIT = 10;
/** A guest whose grant is in doubt waits this long for the reason. */
const VERDICT_MS = 1500;
/** After this time, a guest that still waits has repeated its calls itself. */
const RESEND_MS = 2000;

interface SessionSetup {
  readonly grant: Grant;
  readonly terms: Rights;
  readonly tab: string;
  readonly input: Budget;
}

/** Serves one tab of an admitted guest. A request that no correct guest sends throws, which ends the session. */
export class GuestSession<V> implements SessionContext<V> {
  readonly data: SessionContext<V>['data'];
  readonly grant: Grant;
  readonly tab: string;
  readonly permit: Permit;
  readonly #watches = new WatchHandler<V>(this);
  readonly #presence = new PresenceHandler<V>(this);
  readonly #channels: Budget;
  readonly #waiting: (() => Promise<void>)[] = [];
  #running = 0;
  /** The reads of single keys that wait. They share one task. */
  readonly #keyReads: (RequestOf<'read'> & { readonly of: string })[] = [];
  /** The oldest pending call of an action, and the newest call that the guest has paid for. */
  #first = 0;
  #paid = 0;
  /** The last request that had calls. */
  #forwarded: { readonly request: Request; readonly at: number } | null = null;
  #hasEnded = false;

  constructor(
    private readonly host: ServingMember<V>,
    private readonly line: MessageStream,
    private readonly setup: SessionSetup,
    private readonly onEnd: () => void,
  ) {
    this.data = host.data;
    this.grant = setup.grant;
    this.tab = setup.tab;
    this.permit = new Permit(setup.terms, setup.tab);
    this.#channels = new Budget(host.data.deps.platform.clock, RATE, 2 * RATE);
  }

  get isBusy(): boolean {
    return this.#waiting.length + this.#keyReads.length >= MAX_WAITING;
  }

  handle(request: GuestRequest): void {
    if (this.#hasEnded) return;
    const { input } = this.setup;
    switch (request.type) {
      case 'read':
        input.charge(typeof request.of === 'string' ? COST.key : COST.range);
        this.#read(request);
        return;
      case 'watch':
        input.charge(COST.watch);
        this.#watches.open(request);
        return;
      case 'feed':
        if (Array.isArray(request.response)) input.charge(COST.watch);
        this.#watches.feed(request);
        return;
      case 'presence':
        input.charge(COST.presence);
        this.#presence.set(request);
        return;
      case 'channel':
        this.#broadcast(request.body);
        return;
      case 'clock':
        if (!this.host.sharedClock.isSure) return;
        this.#post({
          type: 'topic',
          topic: 'clock',
          body: [...request.body, this.host.sharedClock.estimate()],
        });
        return;
      case 'actions':
        this.#forward(request.body);
        return;
      case 'hello':
        throw new Error('The guest has greeted already.');
    }
  }

  check(id: number, wants: readonly Want[]): boolean {
    const [refusal] = wants.flatMap((want) => this.permit.refusal(want) ?? []);
    if (refusal)
      this.inTurn(() => this.send({ type: 'failed', id, code: 'forbidden', message: refusal.message }));
    return refusal === undefined;
  }

  /** Ends the session unless the grant holds. The line stays open for a moment, so that the guest can be told why. */
  async confirm(): Promise<void> {
    if ((await this.host.confirmer.confirm(this.grant)) || this.#hasEnded) return;
    this.#stop();
    const terms = await readTerms(this.host, this.grant, { timeoutMs: VERDICT_MS }).catch(() => undefined);
    this.end(terms === null ? 'revoked' : undefined);
  }

  async send(message: MemberMessage): Promise<void> {
    await this.confirm();
    if (this.#hasEnded) return;
    this.line.send(message);
    await this.line.drained();
  }

  drained(): Promise<void> {
    return this.line.drained();
  }

  inTurn(task: () => Promise<void>): void {
    this.#waiting.push(task);
    if (this.#running < MAX_RUNNING) void this.#work();
  }

  onChannel(body: Message): void {
    if (body[3] !== this.tab && this.permit.allows({ channel: body[0] }))
      this.#post({ type: 'topic', topic: 'channel', body });
  }

  /** The executor can be reached again, so the last request may be lost. */
  resend(): void {
    const { request, at = 0 } = this.#forwarded ?? {};
    if (request && this.data.deps.platform.clock.now() - at < RESEND_MS) this.host.forward(request);
  }

  tick(): void {
    this.line.tick();
    this.#watches.tick();
  }

  end(reason?: Refusal): void {
    this.line.close(reason && ({ type: 'refused', reason } satisfies MemberMessage));
    this.#stop();
  }

  #stop(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#waiting.length = 0;
    this.#watches.close();
    this.#presence.close(this.line.wire.wasCut);
    this.onEnd();
  }

  async #work(): Promise<void> {
    this.#running += 1;
    for (let task = this.#waiting.shift(); task !== undefined; task = this.#waiting.shift()) {
      await task().catch(() => this.#hasEnded || this.end('no-quorum'));
      this.line.resume();
    }
    this.#running -= 1;
  }

  /** Sends a message that holds no stored data, and that may be lost. */
  #post(message: MemberMessage): void {
    if (this.line.queuedChars < MAX_LOSSY_CHARS) this.line.send(message);
  }

  #read(request: RequestOf<'read'>): void {
    const { id, of } = request;
    if (!this.check(id, [typeof of === 'string' ? { key: of } : { range: of }])) return;
    if (typeof of !== 'string') {
      this.inTurn(() => this.#respond([request], of));
    } else if (this.#keyReads.push({ ...request, of }) === 1) {
      this.inTurn(() => {
        const reads = this.#keyReads.splice(0);
        return this.#respond(
          reads,
          reads.map((read) => read.of),
        );
      });
    }
  }

  async #respond(reads: readonly RequestOf<'read'>[], what: readonly string[] | KeyRange): Promise<void> {
    const consistency = reads.every(({ isLocal }) => isLocal) ? 'local' : 'linearizable';
    const { data } = this;
    const found = await data.withOwnTimeout((timeoutMs) =>
      data.items(what, { consistency, timeoutMs }, 'apart'),
    );
    const items = found.filter(({ key }) => this.permit.allows({ key }));
    const itemsOf = (of: string | KeyRange): typeof items =>
      typeof of === 'string' ? items.filter(({ key }) => key === of).slice(0, 1) : items;
    await Promise.all(reads.map(({ id, of }) => this.send({ type: 'result', id, items: itemsOf(of) })));
  }

  /** The member names the sender, whatever the guest has claimed. */
  #broadcast([channel, , json, , count]: RequestOf<'channel'>['body']): void {
    const { topics } = this.host;
    if (!this.permit.allows({ channel }) || checkValue(json, MAX_VALUE_BYTES) !== null)
      throw new Error('The guest may not send this.');
    JSON.parse(json);
    const cost = costOf(json) * Math.max(1, this.host.audienceOf(channel) / AUDIENCE_UNIT);
    if (topics.page === null || !this.#channels.take(Math.min(cost, 2 * RATE))) return;
    const message: Message = [channel, this.grant.guest, json, this.tab, count];
    topics.broadcast('channel', message, true);
    topics.deliver(topics.page, 'channel', message);
  }

  #forward(body: RequestOf<'actions'>['body']): void {
    const { first, calls } = body;
    const { grant, tab, permit, data } = this;
    const isValid = ([number, [action, args]]: (typeof calls)[number]): boolean =>
      number >= first &&
      number < first + MAX_GUEST_CALLS &&
      permit.allows({ action }) &&
      checkValue(args, data.deps.config.limits.valueBytes) === null &&
      Array.isArray(JSON.parse(args));
    if (first < this.#first || !calls.every(isValid)) throw new Error('The guest may not call this.');
    const paid = Math.max(this.#paid, first - 1);
    this.#first = first;
    this.#paid = Math.max(paid, ...calls.map(([number]) => number));
    this.setup.input.charge(COST.key + (this.#paid - paid) * COST.newCall);
    if (this.setup.terms.actions.length === 0) return;
    const request = { ...body, opening: tab, caller: grant.guest, grant };
    if (calls.length > 0) this.#forwarded = { request, at: data.deps.platform.clock.now() };
    this.host.forward(request);
  }
}
