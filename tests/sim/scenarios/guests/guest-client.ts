import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import type { Guest } from '../../../../src/rooms/library/guest.ts';
import {
  ClusterError,
  type Channel,
  type Entry,
  type LiveView,
  type Range,
} from '../../../../src/rooms/library/index.ts';
import { drawOne } from '../../../../src/core/common/random.ts';
import { TABS_BUSY_MS } from '../../workload/schedule.ts';
import type { App, ErrorCauses } from '../../../../src/sim/workload/app.ts';
import { readClock } from '../../workload/clock-client.ts';
import { causesOfAction, commonCauses } from '../../workload/error-causes.ts';
import { describeKeys } from '../../../../src/sim/workload/oracle.ts';
import { PresenceClient } from '../../workload/presence-client.ts';
import { checkViewStart } from '../../workload/view-start.ts';
import { WatchClient } from '../../../../src/sim/workload/watch-client.ts';
import { ACTIONS, DESK, KEY_AREAS, tagsIn, mayRead, NEIGHBOURS, OWN, PRESENCES, PROFILE } from './areas.ts';
import { COUNT } from './guest-effects.ts';
import { ChannelOrder, numberedValue } from './value-order.ts';
import type { Stay } from './invitation-model.ts';
import { ACTION_TIMEOUT_MS, type GuestScenario } from './guest-scenario.ts';

/** Ranges that reach beyond what any guest may read. */
const WIDE_RANGES: readonly Range[] = [
  {},
  { prefix: 'pub' },
  { prefix: OWN },
  { from: 'pub/', to: 'w' },
  { from: 'a', to: 'team0' },
];

/** The length of a long action result. In many seeds, a few of these fill an invitation's quota. */
const LONG_RESULT_CHARS = 500;

/** The longest that one action takes without faults, once those before it are done. */
const TURN_MS = 2000;

/** The calls of one opening of a guest, and their checks. */
export class GuestClient {
  /** The channels on which a member's value has arrived. */
  readonly heard = new Set<string>();
  readonly #run;
  readonly #views: { readonly prefix: string; readonly view: LiveView<string> }[] = [];
  readonly #presences: PresenceClient[] = [];
  readonly #channelOrder: ChannelOrder;
  #pendingActions = 0;
  #lastDoneAt = -Infinity;

  constructor(
    readonly app: App<Guest>,
    readonly stay: Stay,
    private readonly scenario: GuestScenario,
    private readonly isCurious: boolean,
  ) {
    const { cluster: guest, referee } = app;
    const { rights } = stay.pass;
    const { version, effects } = scenario;
    const actions = withActions(guest, { version, actions: effects.actions, timeoutMs: ACTION_TIMEOUT_MS });
    this.#run = actions.run;
    this.#channelOrder = new ChannelOrder(referee, stay.name);
    app.allowedCodes.push('forbidden');
    app.causes = commonCauses(app);
    // A seed may lower `guestTabs` so far that the members have no place for this guest.
    app.isTurnedAway = () => referee.limits.guestTabs !== undefined && guest.status.phase === 'waiting';
    void readClock(app, scenario.trueTime);
    app.isFinal = ({ code }) => code === 'forbidden' && this.#mayHaveEnded;
    for (const prefix of this.#tried(
      KEY_AREAS.map((area) => `${area}/`),
      rights.read,
    )) {
      const view = guest.live({ prefix });
      const isCached = view.getSnapshot().stale;
      const isAllowed = rights.read.includes(prefix);
      if (isCached) referee.note('guest view cached');
      referee.check(isAllowed || !isCached, 'guestCache', `${stay.name} has ${prefix} of another invitation`);
      if (!isAllowed) continue;
      this.#views.push({ prefix, view });
      checkViewStart(app, view, (key) => key.startsWith(prefix) && !NEIGHBOURS.includes(key));
    }
    const ownKeys = OWN + guest.self.id;
    if (mayRead(rights, ownKeys, guest.self.id))
      this.#views.push({ prefix: ownKeys, view: actions.live({ prefix: ownKeys }) });
    if (mayRead(rights, COUNT))
      actions.live({ key: COUNT }).subscribe(({ pending }) => pending && referee.note('guest predicted'));
    const hasResumed = (): boolean => scenario.wiretap.hasResumedWatches(stay);
    const conditions = { hasResumed, grantedAt: stay.pass.grantedAt };
    for (const prefix of rights.read)
      if (prefix !== DESK) void new WatchClient(app, prefix, conditions).run();
    for (const name of this.#tried(PRESENCES, rights.presence)) this.#join(name);
    const channels = rights.channels.map((name) => ({ name, ...this.#listen(name) }));
    let sent = 0;
    void app.repeat([1, 2500], () => {
      // `send` throws once the guest is locked out.
      if (guest.status.phase === 'revoked') return;
      for (const { name, send } of channels) {
        sent += 1;
        send(numberedValue(name, stay.name, sent));
      }
    });
    app.keepCalling([1, 1500], () => void this.read());
    if (stay.pass.expiresAt !== null) void this.#actAt(stay.pass.expiresAt);
    // Some guests call rarely, so that their receipts are deleted between calls.
    app.keepCalling([1, app.chance(0.3) ? 25_000 : 1500], () => {
      for (let left = referee.time.draw([1, 3]); left > 0; left -= 1) void this.act();
    });
  }

  get #mayHaveEnded(): boolean {
    return this.scenario.invitations.endingsOf(this.stay).length > 0;
  }

  /** A read must return the keys of a state between its start and its end. */
  async read(): Promise<void> {
    const { app, stay } = this;
    const { oracle, time } = app.referee;
    const { rights } = stay.pass;
    const prefixes = this.#tried(
      KEY_AREAS.map((area) => `${area}/`),
      rights.read,
    );
    const { id } = app.cluster.self;
    const other = drawOne(time.random, [...this.scenario.invitations.stays.values()])?.id ?? '';
    const keys = [
      ...this.#tried([OWN + id, OWN + other], mayRead(rights, OWN + id, id) ? [OWN + id] : []),
      ...prefixes.map((prefix) => `${prefix}probe`),
      ...this.#tried([COUNT, ...NEIGHBOURS], mayRead(rights, COUNT) ? [COUNT] : []),
    ];
    const ranges = [...prefixes.map((prefix) => ({ prefix })), ...this.#tried(WIDE_RANGES, [])];
    const wanted = drawOne<string | Range>(time.random, app.chance(0.5) ? keys : ranges) ?? COUNT;
    const isWanted = (key: string): boolean => {
      if (typeof wanted === 'string') return key === wanted;
      const { prefix = '', from = '', to } = wanted;
      return key.startsWith(prefix) && key >= from && (to === undefined || key < to);
    };
    // Sometimes add a local read. The member serves one task's reads together, and must keep the others linearizable.
    if (mayRead(rights, COUNT) && app.chance(0.3))
      void this.#call('read locally', app.cluster.get(COUNT, { consistency: 'local' }), true);
    const first = oracle.versions.length - 1;
    const reading: Promise<Entry<string>[]> =
      typeof wanted === 'string'
        ? app.cluster.get(wanted).then((entry) => (entry ? [entry] : []))
        : app.cluster.entries(wanted);
    const what = `read ${JSON.stringify(wanted)}`;
    const isAllowed = mayRead(rights, typeof wanted === 'string' ? wanted : (wanted.prefix ?? ''), id);
    const entries = await this.#call(what, reading, isAllowed);
    if (entries instanceof ClusterError) return;
    app.referee.check(isAllowed, 'readRights', `${stay.name} was wrongly allowed to ${what}`);
    app.referee.checkEntries(stay.name, entries);
    const found = describeKeys(entries.map(({ key, value }) => [key, value]));
    const fits = oracle.versions
      .slice(first)
      .some(({ values }) => describeKeys([...values].filter(([key]) => isWanted(key))) === found);
    app.referee.check(fits, 'guestReads', `${stay.name}: ${what} gave "${found}"`);
  }

  async act(hasLongResult = this.app.chance(0.3)): Promise<void> {
    const { app, stay } = this;
    const { effects } = this.scenario;
    const { actions } = stay.pass.rights;
    const name = drawOne(app.referee.time.random, this.#tried(ACTIONS, actions));
    if (name === undefined) return;
    const deed = effects.begin(stay, app.uniqueName());
    const causes = this.#causesOfAction();
    app.referee.onTransition('action-call', app.page);
    this.#pendingActions += 1;
    const running = this.#run(name, deed.id, hasLongResult ? LONG_RESULT_CHARS : 0, app.ballast());
    const end = await this.#call(
      `${name} ${deed.id}`,
      running,
      actions.includes(name),
      ACTION_TIMEOUT_MS,
      causes,
    );
    this.#pendingActions -= 1;
    if (!(end instanceof ClusterError)) this.#lastDoneAt = app.referee.time.now;
    effects.end(deed, end instanceof ClusterError ? end : { result: end });
    app.referee.note(`guest action ${end instanceof ClusterError ? end.outcome : 'done'}`);
  }

  /** Call this once the guest is connected and the cluster is idle. */
  checkViews(): void {
    const { referee, name } = this.app;
    const { values } = referee.oracle.latest;
    for (const { prefix, view } of this.#views) {
      const shown = describeKeys(view.getSnapshot().entries.map(({ key, value }) => [key, value]));
      const stored = describeKeys(
        [...values].filter(([key]) => !NEIGHBOURS.includes(key)),
        prefix,
      );
      referee.note('guest view checked');
      referee.check(shown === stored, 'served', `${name} shows "${shown}", not "${stored}"`);
      referee.check(!view.getSnapshot().stale, 'served', `the view of ${prefix} of ${name} stays stale`);
    }
    for (const presence of this.#presences) presence.check('served', [...NEIGHBOURS, PROFILE]);
    for (const channel of this.stay.pass.rights.channels)
      referee.check(this.heard.has(channel), 'served', `${name} receives nothing on ${channel}`);
  }

  /** Calls an action just before `timeMs`, so that it reaches the executor after that time. */
  async #actAt(timeMs: number): Promise<void> {
    const { app } = this;
    await app.cluster.ready().catch(() => undefined);
    await app.page.sleep(Math.max(0, Math.min(timeMs - app.cluster.now() - 1, TABS_BUSY_MS)));
    if (app.isOpen && app.referee.isBusy) await this.act();
  }

  #causesOfAction(): ErrorCauses {
    const { app, scenario } = this;
    const causes = causesOfAction(app, this.#pendingActions);
    const mayHaveBeenFull = (calledAt: number): boolean =>
      scenario.effects.quota.mayHaveBeenFull(app.cluster.status.invitation?.id ?? '', calledAt);
    const { referee } = app;
    // With a lowered limit, the tab sends one call at a time. An explicit timeout includes the wait for that turn.
    const timedOut = (calledAt: number): boolean =>
      !referee.isCalmSince(calledAt) || app.isTurnedAway() || referee.time.now - this.#lastDoneAt < TURN_MS;
    return {
      ...causes,
      ...(referee.limits.sentCallChars !== undefined && { 'timed-out': timedOut }),
      overloaded: (calledAt, error) => causes.overloaded(calledAt, error) || mayHaveBeenFull(calledAt),
    };
  }

  #tried<T>(all: readonly T[], allowed: readonly unknown[]): T[] {
    return all.filter((each) => this.isCurious || allowed.includes(each));
  }

  #join(name: string): void {
    const { app, stay, scenario } = this;
    const isAllowed = stay.pass.rights.presence.includes(name);
    const onError = (error: unknown): void => {
      if (app.documented(`${stay.name}: join ${name}`, error).code === 'forbidden')
        this.#onForbidden(name, isAllowed);
    };
    const nextValue = (): string => scenario.invitations.beginWrite(name, stay.name);
    if (!isAllowed) {
      app.cluster.presence(name).set(nextValue()).catch(onError);
      return;
    }
    const presence = new PresenceClient(app, name, nextValue, onError);
    presence.set();
    this.#presences.push(presence);
  }

  #listen(name: string): Channel<string> {
    const channel = this.app.cluster.channel<string>(name);
    channel.subscribe(({ from, value }) => {
      this.#channelOrder.onValue(value);
      const sender = this.scenario.invitations.stays.get(tagsIn(value)[0]?.owner ?? '');
      if (sender === undefined) this.heard.add(name);
      else
        this.app.referee.check(from === sender.id, 'guestId', `a value of ${sender.name} comes from ${from}`);
    });
    return channel;
  }

  /** A `forbidden` error is expected if the guest lacks the permission. */
  async #call<T>(
    what: string,
    call: Promise<T>,
    isAllowed: boolean,
    timeoutMs?: number,
    causes?: ErrorCauses,
  ): Promise<T | ClusterError> {
    const refusable = call.catch((error: unknown) => {
      if (!(error instanceof ClusterError) || error.code !== 'forbidden') throw error;
      this.#onForbidden(what, isAllowed);
      return error;
    });
    return this.app.call(what, refusable, timeoutMs, causes);
  }

  #onForbidden(what: string, isAllowed: boolean): void {
    const { referee, name } = this.app;
    referee.note('guest refused', `${name} ${what}`);
    referee.check(!isAllowed || this.#mayHaveEnded, 'served', `${name} was wrongly forbidden to ${what}`);
  }
}
