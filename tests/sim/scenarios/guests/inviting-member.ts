import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import {
  ClusterError,
  type Cluster,
  type Rights,
  type Channel,
} from '../../../../src/rooms/library/index.ts';
import { drawOne } from '../../../../src/core/common/random.ts';
import { MemberPerson } from '../tabs/member.ts';
import type { MemberOptions } from '../room-shape.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { disturbPageMessages } from '../tabs/user.ts';
import type { App } from '../../../../src/sim/workload/app.ts';
import { readClock } from '../../workload/clock-client.ts';
import { causesOfAction } from '../../workload/error-causes.ts';
import {
  ALL_RIGHTS,
  CHANNELS,
  KEY_AREAS,
  keyIn,
  tagOf,
  tagsIn,
  NEIGHBOURS,
  PRESENCES,
  PROFILE,
  RIGHTS,
} from './areas.ts';
import { EXPIRED, REVOKED, type Pass } from './invitation-model.ts';
import { ChannelOrder } from './value-order.ts';
import { ListClient } from './list-client.ts';
import { ACTION_TIMEOUT_MS, OPTIONS, type GuestScenario } from './guest-scenario.ts';

/** The clocks of two connected members differ by less than this. */
const CLOCK_ERROR_MS = 1000;
const LIFETIME_MS = [4000, 20_000] as const;
const ROOM = 'room';

/** A member. It writes to all areas, and makes and revokes invitations. */
export class InvitingMember extends MemberPerson {
  /** The client of the latest opening. */
  lists: ListClient | null = null;
  /** The opening that has called `withActions`. */
  #actingApp: App<Cluster> | null = null;
  #channels: Channel<string>[] = [];

  constructor(
    name: string,
    tab: SimTab,
    private readonly scenario: GuestScenario,
    private readonly options: MemberOptions,
  ) {
    super(name, tab, scenario.referee);
  }

  open(): Promise<void> {
    const { invitation } = this.scenario;
    return this.openApp({ ...OPTIONS, ...this.options, invitation }, (app) => this.#start(app));
  }

  #start(app: App<Cluster>): void {
    const { scenario } = this;
    const { name, cluster } = app;
    scenario.invitation = cluster.invitation;
    scenario.invitations.secrets.add(cluster.invitation.replace(/^#\w+=/, ''));
    disturbPageMessages(app, () => scenario.messageDelays());
    // Sometimes leave member B without actions, so that it must forward its guests' calls to the other members.
    if (this.name !== 'B' || app.chance(0.5)) this.#act(app);
    else this.actIfAlone(app);
    const order = new ChannelOrder(this.referee, name);
    this.#channels = CHANNELS.map((channel) => this.#listen(cluster, channel, order));
    const presences = PRESENCES.map((area) => ({ area, presence: cluster.presence(area) }));
    const setPresences = (): void => {
      for (const { area, presence } of presences)
        presence
          .set(scenario.invitations.beginWrite(area, name))
          .catch((error: unknown) => app.documented(name, error));
    };
    setPresences();
    void app.repeat([2000, 12_000], setPresences);
    app.keepCalling([1, 1500], () => void this.#write(app));
    void app.repeat([1, 3000], () => {
      this.broadcast();
      this.actIfAlone(app);
    });
    void app.repeat([2000, 12_000], () => this.#manage(app));
    app.keepCalling([1, 20_000], () => this.#shareRoom(app));
    void readClock(app, scenario.trueTime);
    this.lists = new ListClient(app, scenario.invitations);
  }

  /** Once the other members have left for good, only this one can execute the calls. */
  actIfAlone(app = this.app): void {
    if (app !== null && app !== this.#actingApp && this.scenario.countHosts() === 1) this.#act(app);
  }

  #act(app: App<Cluster>): void {
    this.#actingApp = app;
    const { version, effects } = this.scenario;
    const options = { version, actions: effects.actions, timeoutMs: ACTION_TIMEOUT_MS, deadlineMs: 600_000 };
    const { run } = withActions(app.cluster, options);
    void app.repeat([1, 8000], () =>
      app.call('purge', run('purge', app.uniqueName()), ACTION_TIMEOUT_MS, causesOfAction(app, 0)),
    );
  }

  broadcast(): void {
    for (const [at, { send }] of this.#channels.entries())
      send(tagOf({ area: CHANNELS[at] ?? '', number: 0, owner: this.app?.name ?? '' }));
  }

  async invite(app: App<Cluster>, rights: Rights): Promise<void> {
    const label = app.uniqueName();
    const expiresAt = app.chance(0.3) ? app.cluster.now() + this.referee.time.draw(LIFETIME_MS) : null;
    const options = { ...rights, label, expiresAt: expiresAt ?? undefined };
    // Accept a rejection if the invitation expired while the call was waiting.
    const inviting = app.cluster.invite(options).catch((error: unknown) => {
      const isRefused = error instanceof ClusterError && error.message.startsWith('expiresAt');
      if (isRefused && app.cluster.now() >= (expiresAt ?? Infinity)) return null;
      throw error;
    });
    const link = await app.call(`invite ${label}`, inviting);
    if (typeof link !== 'string') return;
    this.scenario.invitations.add({ link, label, rights, expiresAt });
  }

  /** Requests the room's shared link by name. Sometimes the member revokes that link, and requests it again. */
  async #shareRoom(app: App<Cluster>): Promise<void> {
    const link = await app.call(
      'invite by name',
      app.cluster.invite({ ...ALL_RIGHTS, name: ROOM, label: ROOM }),
    );
    if (typeof link !== 'string') return;
    const pass = this.scenario.invitations.add({ link, label: ROOM, rights: ALL_RIGHTS, expiresAt: null });
    if (!this.referee.isBusy || app.chance(0.75)) return;
    await this.revoke(app, pass, REVOKED);
    await this.#shareRoom(app);
  }

  /** Revokes access for the guest whose id is `whom`, or for the whole invitation if `whom` is `REVOKED`. */
  async revoke(app: App<Cluster>, pass: Pass, whom: string): Promise<void> {
    const done = this.scenario.invitations.beginEnding(pass, whom);
    const revoking = app.cluster.revoke(pass.link, whom === REVOKED ? {} : { guest: whom }).then(() => {
      done();
      this.referee.note(whom === REVOKED ? 'invitation revoked' : 'guest removed', `${pass.label} ${whom}`);
      // Write immediately after the revocation, when a leak to the revoked guest is most likely.
      void this.#write(app, pass.rights.read[0]?.slice(0, -1));
      for (const channel of pass.rights.channels)
        app.cluster
          .channel(channel)
          .send(this.scenario.invitations.beginSendAfter(pass, whom, channel, app.name));
    });
    await app.call(`revoke ${pass.label} for ${whom}`, revoking);
  }

  /** Ends the invitations that have expired by this member's time. */
  noteExpiries(): void {
    const { invitations } = this.scenario;
    const cluster = this.app?.cluster;
    // Do not trust this member's clock once a device's date has been set, because it may be hours ahead of the others.
    const isDateSet = this.referee.hasStruck('date-set') || this.referee.hasStruck('date-back-in-sleep');
    if (cluster?.status.phase !== 'ready' || isDateSet) return;
    for (const pass of invitations.passes)
      if (cluster.now() > (pass.expiresAt ?? Infinity) + CLOCK_ERROR_MS)
        invitations.beginEnding(pass, EXPIRED)();
  }

  #listen(cluster: Cluster, name: string, order: ChannelOrder): Channel<string> {
    const channel = cluster.channel<string>(name);
    channel.subscribe(({ from, value }) => {
      order.onValue(value);
      const stay = this.scenario.invitations.stays.get(tagsIn(value)[0]?.owner ?? '');
      if (stay === undefined) return;
      this.referee.note('guest heard');
      this.referee.check(
        stay.pass.rights.channels.includes(name),
        'channelRights',
        `${stay.name} has access to the channel ${name}`,
      );
      this.referee.check(from === stay.id, 'guestId', `a value of ${stay.name} comes from ${from}`);
    });
    return channel;
  }

  async #write(app: App<Cluster>, wanted?: string): Promise<void> {
    const { time } = this.referee;
    const area = wanted ?? drawOne(time.random, KEY_AREAS) ?? 'vault';
    const neighbour =
      area === 'vault' ? drawOne(time.random, [...NEIGHBOURS, PROFILE, 'vault/probe', undefined]) : undefined;
    const key = neighbour ?? (app.chance(0.2) ? `${area}/probe` : keyIn(area, time.draw([1, 3])));
    this.noteExpiries();
    const value = this.scenario.invitations.beginWrite(area, app.name);
    await app.call(`write ${key}`, app.chance(0.1) ? app.cluster.delete(key) : app.cluster.put(key, value));
  }

  async #manage(app: App<Cluster>): Promise<void> {
    const { time } = this.referee;
    const { invitations } = this.scenario;
    if (app.cluster.status.phase !== 'ready') return;
    const stays = [...invitations.stays.values()].slice(-6);
    const stay = drawOne(time.random, stays);
    if (stay !== undefined && app.chance(0.55))
      return this.revoke(app, stay.pass, app.chance(0.5) ? REVOKED : (stay.id ?? REVOKED));
    const rights = drawOne(time.random, RIGHTS);
    if (rights !== undefined) await this.invite(app, rights);
  }
}
