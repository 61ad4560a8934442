import { withActions } from '../../../actions/index.ts';
import { ClusterError, type Channel, type Cluster, type Rights } from '../../../cluster/index.ts';
import { drawOne } from '../../../core/common/random.ts';
import { MemberPerson } from '../tabs/member.ts';
import type { SimTab } from '../../platform/tab.ts';
import { disturbPageMessages } from '../tabs/user.ts';
import type { App } from '../../workload/app.ts';
import { CHANNELS, KEY_AREAS, keyIn, markOf, marksIn, NEIGHBOURS, PRESENCES, RIGHTS } from './areas.ts';
import { EXPIRED, REVOKED, type Pass } from './invitation-model.ts';
import { ACTION_TIMEOUT_MS, OPTIONS, type GuestScenario } from './guest-scenario.ts';

/** The clocks of two members that hear each other differ by less than this. */
const CLOCK_ERROR_MS = 1000;
const LIFETIME_MS = [4000, 20_000] as const;

/** A member. It writes to all areas, and makes and revokes invitations. */
export class InvitingMember extends MemberPerson {
  #channels: Channel<string>[] = [];

  constructor(
    name: string,
    tab: SimTab,
    private readonly scenario: GuestScenario,
  ) {
    super(name, tab, scenario.referee);
  }

  open(): Promise<void> {
    return this.openApp({ ...OPTIONS, invitation: this.scenario.invitation }, (app) => this.#start(app));
  }

  #start(app: App<Cluster>): void {
    const { scenario } = this;
    const { name, cluster } = app;
    scenario.invitation = cluster.invitation;
    scenario.invitations.secrets.add(cluster.invitation.replace(/^#\w+=/, ''));
    disturbPageMessages(app, () => scenario.messageDelays());
    const { version, effects } = scenario;
    const { run } = withActions(cluster, {
      version,
      actions: effects.actions,
      timeoutMs: ACTION_TIMEOUT_MS,
      deadlineMs: 600_000,
    });
    this.#channels = CHANNELS.map((channel) => this.#listen(cluster, channel));
    const presences = PRESENCES.map((area) => ({ area, presence: cluster.presence(area) }));
    const setPresences = (): void => {
      for (const { area, presence } of presences)
        presence
          .set(scenario.invitations.beginWrite(area, name))
          .catch((error: unknown) => app.documented(name, error));
    };
    setPresences();
    void app.repeat([2000, 12_000], setPresences);
    void app.repeat([1, 1500], () => void this.#write(app));
    void app.repeat([1, 3000], () => this.broadcast());
    void app.repeat([1, 8000], () => app.call('purge', run('purge', app.uniqueName()), ACTION_TIMEOUT_MS));
    void app.repeat([2000, 12_000], () => this.#manage(app));
  }

  broadcast(): void {
    for (const [at, { send }] of this.#channels.entries())
      send(markOf({ area: CHANNELS[at] ?? '', number: 0, owner: this.app?.name ?? '' }));
  }

  async invite(app: App<Cluster>, rights: Rights): Promise<void> {
    const { invitations } = this.scenario;
    const label = app.uniqueName();
    const expiresAt = app.chance(0.3) ? app.cluster.now() + this.referee.time.draw(LIFETIME_MS) : null;
    const options = { ...rights, label, expiresAt: expiresAt ?? undefined };
    // An invitation that expires while its call waits is rightly refused.
    const inviting = app.cluster.invite(options).catch((error: unknown) => {
      const isRefused = error instanceof ClusterError && error.message.startsWith('expiresAt');
      if (isRefused && app.cluster.now() >= (expiresAt ?? Infinity)) return null;
      throw error;
    });
    const link = await app.call(`invite ${label}`, inviting);
    if (typeof link !== 'string') return;
    const pass = { link, label, rights, expiresAt, endings: new Map() };
    // No check knows the exact time of the member that serves a guest.
    if (expiresAt !== null) invitations.beginEnding(pass, EXPIRED);
    invitations.passes.push(pass);
    invitations.secrets.add(link.slice(-20));
  }

  /** `whom`: `REVOKED`, or the id of a guest. */
  async revoke(app: App<Cluster>, pass: Pass, whom: string): Promise<void> {
    const done = this.scenario.invitations.beginEnding(pass, whom);
    const revoking = app.cluster.revoke(pass.link, whom === REVOKED ? {} : { guest: whom }).then(() => {
      done();
      this.referee.note(whom === REVOKED ? 'invitation revoked' : 'guest removed', `${pass.label} ${whom}`);
      // This write follows the revocation as closely as one can.
      void this.#write(app, pass.rights.read[0]?.slice(0, -1));
    });
    await app.call(`revoke ${pass.label} for ${whom}`, revoking);
  }

  /** Ends the invitations that have expired by this member's time. */
  noteExpiries(): void {
    const { invitations } = this.scenario;
    const cluster = this.app?.cluster;
    if (cluster?.status.phase !== 'ready') return;
    for (const pass of invitations.passes)
      if (cluster.now() > (pass.expiresAt ?? Infinity) + CLOCK_ERROR_MS)
        invitations.beginEnding(pass, EXPIRED)();
  }

  #listen(cluster: Cluster, name: string): Channel<string> {
    const channel = cluster.channel<string>(name);
    channel.subscribe(({ from, value }) => {
      const stay = this.scenario.invitations.stays.get(marksIn(value)[0]?.owner ?? '');
      if (stay === undefined) return;
      this.referee.note('guest heard');
      this.referee.check(
        stay.pass.rights.channels.includes(name),
        'channelRights',
        `${stay.name} is on ${name}`,
      );
      this.referee.check(from === stay.id, 'guestId', `a value of ${stay.name} comes from ${from}`);
    });
    return channel;
  }

  async #write(app: App<Cluster>, wanted?: string): Promise<void> {
    const { time } = this.referee;
    const area = wanted ?? drawOne(time.random, KEY_AREAS) ?? 'vault';
    const neighbour =
      area === 'vault' ? drawOne(time.random, [...NEIGHBOURS, 'vault/probe', undefined]) : undefined;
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
