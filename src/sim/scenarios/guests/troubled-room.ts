import { withActions, type Actions, type ActionScope } from '../../../actions/index.ts';
import type { Guest } from '../../../cluster/guest.ts';
import type { Cluster, ClusterError } from '../../../cluster/index.ts';
import { TabNetwork } from '../../platform/network.ts';
import type { SimTab } from '../../platform/tab.ts';
import type { Referee } from '../../workload/referee.ts';
import { drawNetwork } from '../tabs/scenario-runner.ts';
import { OPTIONS } from './guest-scenario.ts';

export const TROUBLES = ['room forked', 'room outdated'] as const;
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
 * A laptop has the only vote. A phone has started anew, or has newer actions, and comes and goes. This room has a network
 * of its own, because the oracle of the other guests follows one history.
 */
export class TroubledRoom {
  readonly #network: TabNetwork;
  readonly #laptop: SimTab;
  readonly #phone: SimTab;
  readonly #clusters = new Map<SimTab, Cluster>();
  readonly #guests: RoomGuest[] = [];
  #invitation = '';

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
    await this.#check();
    for (let count = 0; count < EVENTS; count += 1) {
      await this.#disturb();
      await this.#addGuest(link);
      await this.#check();
    }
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
    const expectedCode = this.trouble === 'room forked' ? 'forked' : expectedError;
    const message = this.#clusters.get(this.#laptop)?.status.message;
    referee.check(message !== null, 'problems', `${this.trouble}: the laptop has no message`);
    for (const { guest, actions } of this.#guests) {
      const { code } = guest.status;
      referee.check(code === expectedCode, 'problems', `${this.trouble}: a guest has the code ${code}`);
      const key = time.createId();
      const error = await actions.run('sign', key).then(
        () => null,
        (thrown: unknown) => (thrown as ClusterError).code,
      );
      referee.check(error === expectedError, 'problems', `${this.trouble}: a call has the error ${error}`);
      referee.check((await phone?.get(key)) !== null, 'successor', 'the phone lacks the action of a guest');
    }
  }

  async #open(tab: SimTab): Promise<Cluster> {
    const cluster = await tab.openCluster({ ...OPTIONS, invitation: this.#invitation });
    const isOutdated = tab === this.#laptop && this.trouble === 'room outdated';
    withActions(cluster, { version: isOutdated ? 1 : 2, actions: ACTIONS });
    this.#invitation ||= cluster.invitation;
    this.#clusters.set(tab, cluster);
    await cluster.ready();
    return cluster;
  }

  #close(tab: SimTab): void {
    this.#clusters.delete(tab);
    if (this.#network.time.draw([0, 1]) === 0) tab.closeWithGoodbye();
    else tab.reload();
  }

  async #addGuest(invitation: string): Promise<void> {
    const guest = await this.#network.openTab().openGuest({ ...OPTIONS, invitation });
    this.#guests.push({ guest, actions: withActions(guest, { version: 2, actions: ACTIONS }) });
  }
}
