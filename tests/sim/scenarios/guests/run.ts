import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { drawOne } from '../../../../src/core/common/random.ts';
import { drawShape, plainShape } from '../room-shape.ts';
import { BlockedRoom, TIMER_BLOCKS } from '../../actions/blocked-room.ts';
import type { SeedOptions, RunResult } from '../../../../src/sim/invariants/result.ts';
import {
  GUEST_FAULT_KINDS,
  GUEST_TRANSITIONS,
  HOST_STALL_KIND,
  PATH_FAULT_KINDS,
  TAB_FAULT_KINDS,
  type CUT_FAULT_KINDS,
  type ScheduledFault,
} from '../../../../src/sim/common/fault-kinds.ts';
import { keptFaults } from '../../../../src/sim/common/schedule.ts';
import { drawTabSchedule } from '../../workload/schedule.ts';
import { INJECTS, type Injects } from '../tabs/injects.ts';
import { healedTabsOf } from '../tabs/member.ts';
import { INJECT, type Inject, type FaultTargets } from '../tabs/nemesis.ts';
import type { Person } from '../tabs/person.ts';
import type { Thread } from '../../../../src/sim/threads/thread.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';
import { drawNetwork, ScenarioRunner } from '../tabs/scenario-runner.ts';
import type { App } from '../../../../src/sim/workload/app.ts';
import { AFTERMATH_MS, type Referee } from '../../../../src/sim/workload/referee.ts';
import { TabReferee } from '../../tab-checks/tab-referee.ts';
import { checkIdleTabs, type IdleTab } from '../../workload/idle-tabs.ts';
import { TrueTime } from '../../workload/true-time.ts';
import { RECEIPTS_PREFIX } from '../../../../src/rooms/library/addon.ts';
import { GUESTS } from '../../../../src/core/kv/reserved.ts';
import { RIGHTS } from './areas.ts';
import { strayMarkers } from './value-order.ts';
import { GuestEffects } from './guest-effects.ts';
import { EXPIRED, InvitationModel } from './invitation-model.ts';
import type { GuestClient } from './guest-client.ts';
import { InvitingMember } from './inviting-member.ts';
import { Intruder } from './intruder.ts';
import { INJECT_IN_CALLS } from './meetings.ts';
import type { GuestScenario } from './guest-scenario.ts';
import { TroubledRoom, TROUBLES } from './troubled-room.ts';
import { Visitor } from './visitor.ts';
import { Wiretap } from './wiretap.ts';

const HOSTS = 'ABCDEFG';
const VISITORS = 'pqrstuvw';
const FIRST_VISITORS = 4;
const LIST_AGE_MS = 36_000;
/** How long the marker of a guest's connection may outlive that connection. */
const MARKER_AGE_MS = 15_000;
/**
 * The resources that an idle tab may hold. A member has a second socket for its guests, and two timers that monitor
 * their continual reads.
 */
const IDLE: IdleTab = { pageTimers: 6, listeners: 3, sockets: 2, workerTimers: 6 };

export const MUST_HAPPEN_WITH_GUESTS = [
  ...TAB_FAULT_KINDS,
  ...PATH_FAULT_KINDS,
  ...GUEST_FAULT_KINDS,
  HOST_STALL_KIND,
  ...GUEST_TRANSITIONS.map((transition) => `fault in ${transition}`),
  ...TROUBLES,
  TIMER_BLOCKS,
  'error overloaded',
  'error session-expired',
  'browser killed',
  'guest signed out',
  'guest list checked',
  'invitation revoked',
  'invitation expired',
  'intruder refused',
  'watched changes',
  ...['removed', 'revoked', 'refused', 'moved', 'heard', 'predicted', 'waiting', 'view checked'].map(ofGuest),
  ...['action done', 'action unknown', 'path direct', 'path server', 'path local'].map(ofGuest),
];

function ofGuest(event: string): string {
  return `guest ${event}`;
}

/**
 * Runs one seed of members and guests: invitations come and go under faults, the faults end, and all must settle.
 *
 * Every value carries a label that says who may see it, and all traffic to guests is inspected. It must not contain a
 * value that was replaced before the guest's invitation existed. One guest bypasses the library to send forbidden
 * requests. While a host stalls, no tab may receive a guest's channel values out of order, and a guest's presence
 * must not go backward. At the end, only open guest tabs may have the reserved key of a connection. A second room
 * then has a fork, mixed action versions or a timer that never returns.
 *
 * `tests/rooms/library/guests/fuzz.isolated.test.ts` adds malformed input and floods.
 */
export async function runGuests(options: SeedOptions): Promise<RunResult> {
  const run = new GuestRun(options);
  await run.scenario.referee.watch(() => run.play(), options.mutant);
  return run.runner.resultOf(options.seed);
}

class GuestRun {
  readonly scenario: GuestScenario;
  readonly runner: ScenarioRunner;
  readonly #network: TabNetwork;
  readonly #hosts: InvitingMember[] = [];
  readonly #visitors: Visitor[] = [];
  readonly #schedule: readonly ScheduledFault[];

  constructor(private readonly options: SeedOptions) {
    const { seed, nodes, narrate } = options;
    const shape = drawShape(options) ?? plainShape(nodes);
    this.#schedule = options.faults ?? keptFaults(drawTabSchedule(seed, 'guests'), options.keep);
    this.#network = new TabNetwork({
      ...drawNetwork(seed, shape.voters, false),
      storageLagMs: 10 * (seed % 4),
      onReplica: (replica, _worker, clusterId, browser) => {
        referee.follow(replica, clusterId, browser);
        referee.oracle.follow(replica);
        referee.trustDisk(replica);
      },
    });
    const referee = new TabReferee(this.#network.time, 'sim', narrate);
    this.runner = new ScenarioRunner(referee, this.#network, shape, () => this.hosts);
    const invitations = new InvitationModel(referee);
    const wiretap = new Wiretap(referee, invitations);
    const effects = new GuestEffects(referee, invitations);
    const { taps } = this.#network;
    taps.onDial = (guest) => wiretap.listenTo(guest);
    taps.onGuestKeys = ({ secret }) => invitations.secrets.add(secret);
    this.scenario = {
      referee,
      invitations,
      wiretap,
      effects,
      trueTime: new TrueTime(referee),
      countHosts: () => this.hosts.length,
      invitation: '',
      version: 1,
      messageDelays: () => [0],
    };
    // In some runs, the first browser has a second member.
    for (let at = 0; at < shape.browsers + Number(seed % 3 === 0); at += 1)
      this.#addHost(at < shape.browsers ? undefined : this.#hosts[0]?.tab.browser);
    this.scenario.trueTime.epochMs = this.#hosts[0]?.tab.browser.epochMs ?? 0;
  }

  get hosts(): InvitingMember[] {
    return this.#hosts.filter(({ hasQuit }) => !hasQuit);
  }

  get #present(): Visitor[] {
    return this.#visitors.filter(({ hasQuit }) => !hasQuit);
  }

  get #clients(): GuestClient[] {
    return this.#present.flatMap(({ client }) => client ?? []);
  }

  async play(): Promise<void> {
    const { referee, invitations } = this.scenario;
    await this.runner.form();
    for (const rights of RIGHTS) await this.#asHost((host, app) => host.invite(app, rights));
    // One guest shares its browser with a member, or with another guest.
    for (let at = 0; at < FIRST_VISITORS && invitations.passes.length > 0; at += 1)
      this.#addVisitor(
        at === 2 ? (this.options.seed % 2 === 0 ? this.#hosts : this.#visitors)[0]?.tab.browser : undefined,
      );
    void new Intruder(this.#network.openTab(), this.scenario).run();
    await this.runner.runFaults(this.#schedule, (fault, page) => this.#inject(fault, page));
    await this.#recover();
    if (referee.violation === null) await this.#probe();
    checkLeftovers(referee);
    await this.#checkMarkers();
    for (const check of referee.finalChecks) check();
    const guests = this.#present.map(({ name, tab }) => ({ name, tab, cluster: null }));
    const tabs = [...healedTabsOf(this.hosts), ...guests];
    await referee.time.run(checkIdleTabs(referee, this.#network, tabs, IDLE));
    // Finish with a separate scenario, in which a room has a lasting problem such as a fork or a blocked executor.
    const { seed } = this.options;
    const trouble = TROUBLES[seed % (TROUBLES.length + 1)];
    if (referee.violation !== null) return;
    if (trouble !== undefined) await new TroubledRoom(referee, trouble, seed).play();
    else await new BlockedRoom(referee, new TabNetwork(drawNetwork(seed, 3, false, []))).play();
  }

  async #recover(): Promise<void> {
    const { referee, invitations } = this.scenario;
    // A seed may lower `guestTabs` so far that the guests need another member.
    while (this.hosts.length * (referee.limits.guestTabs ?? Infinity) < this.#present.length)
      this.#addHost().reload(0);
    for (const host of this.hosts) host.actIfAlone();
    await this.runner.recover();
    // A revocation with an unknown outcome is repeated, so that each guest has a known access state.
    for (const pass of invitations.passes)
      for (const [whom, { lastWrite }] of pass.endings)
        if (lastWrite === null && whom !== EXPIRED)
          await this.#asHost((host, app) => host.revoke(app, pass, whom));
    for (const host of this.hosts) host.noteExpiries();
  }

  /** Checks that, after the faults have healed, each guest is either served or knows that it has lost access. */
  async #probe(): Promise<void> {
    const { referee, invitations } = this.scenario;
    const clients = this.#clients;
    for (const { heard } of clients) heard.clear();
    for (const host of this.hosts) host.broadcast();
    await this.runner.advance(2000);
    const invited = clients.filter(({ stay }) => invitations.endingsOf(stay).length === 0);
    for (const { app, stay } of clients) {
      const { phase } = app.cluster.status;
      for (const { invariant, lastWrite } of invitations.endingsOf(stay))
        referee.check(lastWrite === null || phase === 'revoked', invariant, `${stay.name} ends as ${phase}`);
    }
    for (const { app } of invited)
      referee.check(
        app.cluster.status.phase === 'ready',
        'served',
        `${app.name} ends as ${app.cluster.status.phase}`,
      );
    await referee.time.run(Promise.all(invited.flatMap((client) => [client.read(), client.act(true)])));
    await this.runner.advance(2000);
    for (const client of invited) client.checkViews();
    // Wait for stale lists to expire. If a fault dropped the message that a member's last guest left, the other members
    // keep listing that guest for a while.
    const sinceMs = referee.time.now - LIST_AGE_MS + AFTERMATH_MS;
    if (referee.hasStruck('bad-messages', sinceMs) || referee.hasStruck('takeover-in-resend', sinceMs))
      await this.runner.advance(LIST_AGE_MS - AFTERMATH_MS);
    const connected = clients.flatMap(({ app, stay }) => (app.cluster.status.phase === 'ready' ? stay : []));
    await referee.time.run(Promise.all(this.hosts.flatMap(({ lists }) => lists?.check(connected) ?? [])));
    for (const { endings } of invitations.passes)
      if (typeof endings.get(EXPIRED)?.lastWrite === 'number') referee.note('invitation expired');
  }

  async #checkMarkers(): Promise<void> {
    const { referee } = this.scenario;
    if (strayMarkers(referee, this.#clients).length > 0) await this.runner.advance(MARKER_AGE_MS);
    for (const key of strayMarkers(referee, this.#clients))
      referee.check(false, 'swept', `${key} was not deleted`);
  }

  async #asHost(work: (host: InvitingMember, app: App<Cluster>) => Promise<void>): Promise<void> {
    const { time, violation } = this.scenario.referee;
    const host = drawOne(time.random, this.hosts);
    if (host?.app && violation === null) await time.run(work(host, host.app));
  }

  #addHost(browser?: SimBrowser): InvitingMember {
    const name = HOSTS.charAt(this.#hosts.length);
    const tab = this.#network.openTab(browser);
    const host = new InvitingMember(name, tab, this.scenario, this.runner.optionsIn(tab.browser));
    this.#hosts.push(host);
    return host;
  }

  #addVisitor(browser?: SimBrowser): void {
    const { referee, invitations } = this.scenario;
    const { length } = this.#visitors;
    const pass = drawOne(referee.time.random, invitations.passes);
    if (pass === undefined || length === VISITORS.length) return;
    const visitor = new Visitor(
      VISITORS.charAt(length),
      this.#network.openTab(browser),
      this.scenario,
      pass,
      length % 2 === 1,
    );
    this.#visitors.push(visitor);
    visitor.reload(0);
  }

  #inject(fault: ScheduledFault, page?: Thread): void {
    const { kind, pick } = fault;
    const stage = this.#stageOf(fault);
    const person =
      page === undefined
        ? stage.users[Math.floor(pick / 3) % stage.users.length]
        : [...this.hosts, ...this.#present].find(({ tab }) => tab.page === page);
    const injects: Injects = { ...INJECTS, ...this.#cuts, ...this.#kills, ...INJECT_IN_CALLS };
    const inject = injects[kind];
    if (person === undefined || inject === undefined) return;
    this.runner.strike(fault, person, () => inject(person, fault, stage));
  }

  /**
   * Chooses a fault's possible targets. A third of the faults hit guests. Members' storage is never cleared, because
   * the `tabs` workload covers that.
   */
  #stageOf({ kind, pick }: ScheduledFault): FaultTargets {
    const stage = { network: this.#network, gathering: this.scenario };
    const arrive = (browser?: SimBrowser): void => this.#addVisitor(browser);
    const isAlone = ({ tab }: Person): boolean =>
      !this.#hosts.some((host) => host.tab.browser === tab.browser);
    if (kind === 'storage-cleared') return { ...stage, users: this.#present.filter(isAlone), arrive };
    const needsMember = [
      'member-cut',
      'host-stall',
      'leader-closes',
      'takeover-in-resend',
      'all-offline',
    ].includes(kind);
    if (pick % 3 === 0 && !needsMember) return { ...stage, users: this.#present, arrive };
    return {
      ...stage,
      users: this.hosts,
      arrive: (browser) => {
        if (this.#hosts.length < HOSTS.length) this.#addHost(browser).reload(0);
      },
    };
  }

  /** Some crashes kill the whole browser, and a guest that has a browser to itself leaves by signing out. */
  readonly #kills: Record<'reload' | 'leave', Inject> = {
    reload: (person, fault, stage) => {
      if (fault.strength < 0.4) return INJECT.reload(person, fault, stage);
      for (const each of this.#usersOf(person.tab.browser)) each.reload(fault.forMs);
      person.tab.browser.onKilled();
      this.scenario.referee.note('browser killed', person.name);
      return null;
    },
    leave: (person, fault, stage) => {
      if (!(person instanceof Visitor) || this.#usersOf(person.tab.browser).length > 1)
        return INJECT.leave(person, fault, stage);
      person.tab.page.run(() => void person.signOutAndKill(fault.forMs));
      return null;
    },
  };

  #usersOf(browser: SimBrowser): Person[] {
    return [...this.hosts, ...this.#present].filter(({ tab }) => tab.browser === browser);
  }

  readonly #cuts: Record<(typeof CUT_FAULT_KINDS)[number], Inject> = {
    // Cuts a member off from the other members, so that it keeps serving its guests but misses revocations.
    'member-cut': (host) => cut(host, this.hosts),
    'guest-cut': (person, { strength }) =>
      cut(
        person,
        person instanceof InvitingMember ? this.#present : this.hosts.slice(strength < 0.5 ? 0 : 1),
      ),
  };
}

function cut({ tab: { browser } }: Person, others: readonly Person[]): () => void {
  for (const { tab } of others) browser.blocked.add(tab.browser);
  return () => browser.blocked.clear();
}

/**
 * Checks that an idle cluster has deleted the names and receipts of ended invitations, which would otherwise
 * accumulate.
 */
function checkLeftovers(referee: Referee): void {
  const { values } = referee.oracle.latest;
  const has = (path: string | undefined): boolean => values.has(`${GUESTS}invitations/${path}`);
  for (const [key, value] of values) {
    if (key.startsWith(`${GUESTS}names/`)) referee.check(has(value), 'swept', `${key} was not deleted`);
    if (!key.startsWith(`${RECEIPTS_PREFIX}guest-`)) continue;
    const [guest, invitation] = key.slice(RECEIPTS_PREFIX.length).split('.');
    referee.check(has(invitation) && !has(`${invitation}/${guest}`), 'swept', `${key} was not deleted`);
  }
}
