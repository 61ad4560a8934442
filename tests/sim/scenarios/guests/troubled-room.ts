import { withActions, type Actions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import type { Guest } from '../../../../src/rooms/library/guest.ts';
import type { Cluster, ClusterError } from '../../../../src/rooms/library/index.ts';
import { TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import type { Referee } from '../../../../src/sim/workload/referee.ts';
import { drawNetwork } from '../tabs/scenario-runner.ts';
import { OPTIONS } from './guest-scenario.ts';

export const TROUBLES = ['room forked', 'room outdated', 'room restored'] as const;
type Trouble = (typeof TROUBLES)[number];

const GUESTS = 3;
const EVENTS = 3;
/** Tabs notice a crash, find each other and move their guests within this time. */
const SETTLING_MS = 25_000;
const LIMIT_MS = 600_000;
const ACTIONS = { sign: (tx: ActionScope<string>, key: string): void => tx.put(key, tx.caller) };

interface RoomGuest {
  readonly guest: Guest;
  readonly actions: Actions<typeof ACTIONS, string>;
}

/**
 * A scenario with two members, in which the laptop has the only vote. Either the phone joins and leaves after calling
 * `startAnew()` or loading newer actions, or one of the two restores a backup. The room has its own network, because
 * the main run's oracle can follow only one history.
 */
export class TroubledRoom {
  readonly #network: TabNetwork;
  readonly #laptop: SimTab;
  readonly #phone: SimTab;
  readonly #clusters = new Map<SimTab, Cluster>();
  readonly #guests: RoomGuest[] = [];
  #invitation = '';
  /**
   * The tab that restored a backup, if any. A restore on the laptop leaves the phone without a quorum, and one on the
   * phone forks the room.
   */
  #restored: { readonly tab: SimTab; readonly invitation: string } | null = null;

  constructor(
    private readonly referee: Referee,
    private readonly trouble: Trouble,
    seed: number,
  ) {
    this.#network = new TabNetwork(drawNetwork(seed, 3, false, []));
    this.#laptop = this.#network.openTab();
    this.#phone = this.#network.openTab();
  }

  play(): Promise<void> {
    this.referee.note(this.trouble);
    return this.#network.time.run(this.#play(), LIMIT_MS);
  }

  async #play(): Promise<void> {
    const { time } = this.#network;
    const link = await (await this.#open(this.#laptop)).invite({ actions: ['sign'] });
    const phone = await this.#open(this.#phone);
    await phone.invitations();
    for (let count = 0; count < GUESTS; count += 1) await this.#addGuest(link);
    if (this.trouble === 'room forked') {
      this.#close(this.#laptop);
      await time.sleep(SETTLING_MS);
      await phone.startAnew();
      await this.#open(this.#laptop);
    }
    if (this.trouble === 'room restored') await this.#restore(await phone.export({ invitations: true }));
    await this.#check();
    for (let count = 0; count < EVENTS; count += 1) {
      await this.#disturb();
      await this.#addGuest(link);
      await this.#check();
    }
  }

  async #restore(from: Blob): Promise<void> {
    const tab = this.#network.time.draw([0, 1]) === 0 ? this.#laptop : this.#phone;
    this.#close(tab);
    const cluster = await tab.createCluster({ ...OPTIONS, from });
    this.#restored = { tab, invitation: cluster.invitation };
    await this.#use(tab, cluster);
  }

  async #disturb(): Promise<void> {
    const { time, links } = this.#network;
    switch (time.draw([0, 3])) {
      case 0:
        this.referee.note('fault', 'the sockets are cut');
        for (const socket of [...links.sockets]) socket.end();
        return;
      case 1:
        this.referee.note('fault', 'the laptop reloads');
        this.#close(this.#laptop);
        await this.#open(this.#laptop);
        return;
      default:
        this.referee.note('fault', 'the phone comes or goes');
        if (this.#clusters.has(this.#phone)) this.#close(this.#phone);
        else await this.#open(this.#phone);
    }
  }

  async #check(): Promise<void> {
    const { referee } = this;
    const { time } = this.#network;
    await time.sleep(SETTLING_MS);
    const phone = this.#clusters.get(this.#phone);
    const isStalled = this.trouble === 'room outdated' && phone === undefined;
    const expectedError = isStalled ? 'older-tabs' : null;
    const isForked = this.trouble === 'room forked' || this.#restored?.tab === this.#phone;
    const expectedCode = isForked ? 'forked' : expectedError;
    const laptop = this.#clusters.get(this.#laptop);
    const isToldRight = (laptop?.status.message === null) === this.#isReplaced;
    referee.check(
      isToldRight,
      'problems',
      `${this.trouble}: the laptop has the message ${laptop?.status.message}`,
    );
    for (const { status } of this.#clusters.values())
      referee.check(
        status.isForked === isForked,
        'problems',
        `${this.trouble}: isForked is ${status.isForked}`,
      );
    for (const { guest, actions } of this.#guests) {
      const { code } = guest.status;
      referee.check(code === expectedCode, 'problems', `${this.trouble}: a guest has the code ${code}`);
      const key = time.createId();
      const error = await actions.run('sign', key).then(
        () => null,
        (thrown: unknown) => (thrown as ClusterError).code,
      );
      referee.check(error === expectedError, 'problems', `${this.trouble}: a call has the error ${error}`);
      await this.#checkEffect(key);
    }
  }

  async #checkEffect(key: string): Promise<void> {
    const { referee } = this;
    const phone = this.#clusters.get(this.#phone);
    if (this.#restored === null) {
      referee.check((await phone?.get(key)) !== null, 'successor', 'the phone lacks the action of a guest');
      return;
    }
    const rooms = [this.#clusters.get(this.#laptop), this.#isReplaced ? undefined : phone];
    const entries = await Promise.all(rooms.map(async (room) => room?.get(key)));
    const { length } = entries.filter(Boolean);
    referee.check(length === 1, 'successor', `${length} rooms have the action of a guest`);
  }

  get #isReplaced(): boolean {
    return this.#restored?.tab === this.#laptop;
  }

  async #open(tab: SimTab): Promise<Cluster> {
    const invitation = this.#restored?.tab === tab ? this.#restored.invitation : this.#invitation;
    return this.#use(tab, await tab.openCluster({ ...OPTIONS, invitation }));
  }

  async #use(tab: SimTab, cluster: Cluster): Promise<Cluster> {
    const isOutdated = tab === this.#laptop && this.trouble === 'room outdated';
    withActions(cluster, { version: isOutdated ? 1 : 2, actions: ACTIONS });
    this.#invitation ||= cluster.invitation;
    this.#clusters.set(tab, cluster);
    if (tab === this.#laptop || !this.#isReplaced) await cluster.ready();
    return cluster;
  }

  #close(tab: SimTab): void {
    this.#clusters.delete(tab);
    if (this.#network.time.draw([0, 1]) === 0) tab.closeWithGoodbye();
    else tab.crash();
  }

  async #addGuest(invitation: string): Promise<void> {
    const guest = await this.#network.openTab().openGuest({ ...OPTIONS, invitation });
    this.#guests.push({ guest, actions: withActions(guest, { version: 2, actions: ACTIONS }) });
  }
}
