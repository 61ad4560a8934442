import type { MemberOptions } from '../room-shape.ts';
import { ActionClient, type Deploy } from '../../actions/action-client.ts';
import { partsOf } from '../../workload/tab-parts.ts';
import { readClock } from '../../workload/clock-client.ts';
import type { App } from '../../../../src/sim/workload/app.ts';
import { BankClient, type Tally } from '../../workload/bank-client.ts';
import { ChannelClient } from '../../workload/channel-client.ts';
import type { TrueTime } from '../../workload/true-time.ts';
import { KeyClient, KEYS, stayPresent, writeBulk } from '../../../../src/sim/workload/key-client.ts';
import { LockClient } from '../../../../src/sim/workload/lock-client.ts';
import type { Tokens } from '../../../../src/sim/workload/tokens.ts';
import { MemberPerson } from './member.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import type { Referee } from '../../../../src/sim/workload/referee.ts';
import { ReportClient } from '../../workload/report-client.ts';
import { WatchClient } from '../../../../src/sim/workload/watch-client.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';

/** The state shared by all users of a run. */
export interface Gathering extends Deploy {
  readonly referee: Referee;
  readonly tokens: Tokens;
  readonly trueTime: TrueTime;
  readonly tally: Tally;
  readonly hasBulk: boolean;
  readonly hasActions: boolean;
  invitation: string;
  /** Returns one extra delay per copy of a message between pages. An empty list drops the message. */
  messageDelays: () => readonly number[];
}

/** A person with one tab. Each time the cluster opens, new clients start to call it. */
export class User extends MemberPerson {
  /** The clients of the latest opening. */
  actions: ActionClient | null = null;
  reports = new ReportClient();
  channel: ChannelClient | null = null;

  constructor(
    name: string,
    tab: SimTab,
    private readonly gathering: Gathering,
    private readonly options: MemberOptions,
  ) {
    super(name, tab, gathering.referee);
  }

  open(): Promise<void> {
    const { invitation } = this.gathering;
    this.reports = new ReportClient();
    const { logger } = this.reports;
    return this.openApp({ app: 'sim', signaling: '/signaling', invitation, logger, ...this.options }, (app) =>
      this.#start(app),
    );
  }

  #start(app: App<Cluster>): void {
    const { gathering } = this;
    const { tokens, hasBulk } = gathering;
    gathering.invitation = app.cluster.invitation;
    app.isFinal = () => app.cluster.status.phase === 'stopped';
    if (gathering.hasActions) {
      disturbPageMessages(app, () => gathering.messageDelays());
      this.actions = new ActionClient(app, gathering);
      const { version } = gathering;
      app.isOutdated = () => version < gathering.version;
      app.allowedCodes.push('outdated');
      app.causes.outdated = (_, { outcome }) => app.isOutdated() && outcome === 'failed';
    }
    void readClock(app, gathering.trueTime);
    this.channel = new ChannelClient(app);
    const keys = new KeyClient(app);
    app.keepCalling([1, 2500], () => keys.burst());
    const locks = new LockClient(app, tokens);
    void app.repeat([1000, 12_000], () => locks.probeOrder());
    new BankClient(app, gathering.tally);
    void stayPresent(app);
    void app.repeat([1, 3000], () =>
      new WatchClient(app, app.chance(0.25) ? `${KEYS}1` : KEYS, { hasBulk }).run(),
    );
    if (hasBulk) void writeBulk(app);
  }
}

/** Replaces each outgoing page message with one delayed copy per element that `delaysOf` returns. */
export function disturbPageMessages(
  { cluster, page }: App<Cluster>,
  delaysOf: () => readonly number[],
): void {
  const { topics } = partsOf(cluster);
  const transmit = topics.transmit.bind(topics);
  topics.transmit = (to, message) => {
    for (const delayMs of delaysOf())
      if (delayMs === 0) transmit(to, message);
      else page.after(delayMs, transmit.bind(null, to, structuredClone(message)));
  };
}
