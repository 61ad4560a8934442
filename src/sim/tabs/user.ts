import { ActionClient, seamOf, type Deploy } from '../workload/action-client.ts';
import { readClock } from '../workload/clock-client.ts';
import { App } from '../workload/app.ts';
import { BankClient, type Tally } from '../workload/bank-client.ts';
import { KeyClient, KEYS, stayPresent, writeBulk } from '../workload/key-client.ts';
import { LockClient } from '../workload/lock-client.ts';
import type { Tokens } from '../workload/tokens.ts';
import { Person } from './person.ts';
import type { SimTab } from './platform/tab.ts';
import type { Referee } from '../workload/referee.ts';
import { WatchClient } from '../workload/watch-client.ts';
import { ClusterError, type Cluster, type Quorum } from '../../cluster/index.ts';

/** What all users of a run share. */
export interface Gathering extends Deploy {
  readonly referee: Referee;
  readonly tokens: Tokens;
  readonly tally: Tally;
  readonly hasBulk: boolean;
  readonly hasActions: boolean;
  readonly quorum: Quorum;
  invitation: string;
  /** The extra delay of each copy of a message between pages. An empty list loses it. */
  messageDelays: () => readonly number[];
}

/** A person with one tab. Each time the cluster opens, new clients start to call it. */
export class User extends Person<Cluster> {
  /** The actions of the latest opening. */
  actions: ActionClient | null = null;
  #openings = 0;

  constructor(
    name: string,
    tab: SimTab,
    private readonly gathering: Gathering,
  ) {
    super(name, tab, gathering.referee);
  }

  async open(): Promise<void> {
    const { tab, gathering } = this;
    const { referee, tokens, hasBulk, quorum, invitation } = gathering;
    this.#openings += 1;
    const name = `${this.name}${this.#openings}`;
    const cluster = await tab
      .openCluster({ app: 'sim', signaling: '/signaling', invitation, quorum })
      .catch((error: unknown) => {
        referee.check(error instanceof ClusterError, 'errors', `${name}: open: ${String(error)}`);
        return null;
      });
    if (cluster === null) return;
    gathering.invitation = cluster.invitation;
    const app = new App(name, tab.page, cluster, referee);
    app.isFinal = () => cluster.status.phase === 'stopped';
    this.app = app;
    cluster.addEventListener('change', () => {
      const { phase, role } = cluster.status;
      referee.note(`phase ${phase}`, `${name} ${role}`);
      referee.setRestarting(this.name, phase === 'starting');
    });
    if (gathering.hasActions) {
      disturbPageMessages(app, () => gathering.messageDelays());
      this.actions = new ActionClient(app, gathering);
      void readClock(app);
    }
    const keys = new KeyClient(app);
    void app.repeat([1, 2500], () => keys.burst());
    const locks = new LockClient(app, tokens);
    void app.repeat([1000, 12_000], () => locks.probeOrder());
    new BankClient(app, gathering.tally);
    void stayPresent(app);
    void app.repeat([1, 3000], () =>
      new WatchClient(app, app.chance(0.25) ? `${KEYS}1` : KEYS, hasBulk).run(),
    );
    if (hasBulk) void writeBulk(app);
  }
}

/** Sends a copy of each message to another page after each of the delays. */
export function disturbPageMessages(
  { cluster, page }: App<Cluster>,
  delaysOf: () => readonly number[],
): void {
  const { topics } = seamOf(cluster);
  const transmit = topics.transmit.bind(topics);
  topics.transmit = (to, message) => {
    for (const delayMs of delaysOf())
      if (delayMs === 0) transmit(to, message);
      else page.after(delayMs, transmit.bind(null, to, structuredClone(message)));
  };
}
