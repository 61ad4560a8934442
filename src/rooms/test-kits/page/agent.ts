import type { AppSetup } from '../../library/platform.ts';
import type { Guest } from '../../library/guest.ts';
import type { Cluster } from '../../library/index.ts';
import {
  NO_FAULTS,
  type AgentCalls,
  type FaultView,
  type NodeControl,
  type OpeningStatus,
  type TabAction,
  type Uplink,
} from '../contract/contract.ts';
import { DirectBlocks } from './direct-blocks.ts';
import { PageFaults } from './page-faults.ts';
import { recordCalls, recordReads, type BeginCall } from './record-calls.ts';
import { TestedGuest } from './tested-guest.ts';
import { WireFaults } from './wire-faults.ts';

export type OpenedTab<V> = Parameters<NonNullable<AppSetup<V>['onCreated']>>[1];

interface Opening {
  readonly cluster: Pick<Cluster, 'status' | 'invitation' | 'startAnew'>;
  readonly tab: Pick<OpenedTab<unknown>, 'supervisor'> & { readonly setup: { readonly keeper?: boolean } };
  readonly data: Pick<OpenedTab<unknown>['data'], 'items'>;
  readonly faults: PageFaults;
}

/** Acts for the conductor in one page, until that page is unloaded. */
export class PageAgent implements AgentCalls {
  /** The workers that run, stand-ins included. */
  readonly workers = new Set<NodeControl>();
  readonly wires: WireFaults;
  readonly #blocks: DirectBlocks;
  #guests: TestedGuest[] = [];
  #openings: Opening[] = [];
  /** Each function reports one running lock callback, if it still holds its lock. */
  readonly #holders = new Set<() => void>();
  #lastCall = 0;
  #view = NO_FAULTS;
  readonly #hits = new Set<string>();

  /** `now` is a clock in milliseconds that all pages share. `page` differs for each page of the test. */
  constructor(
    private readonly uplink: Uplink,
    private readonly now: () => number,
    page: string,
  ) {
    this.wires = new WireFaults(page, uplink, this.#onHit, now() >>> 0);
    this.#blocks = new DirectBlocks(uplink, this.#onHit);
  }

  /** Records the calls of a cluster that is about to start, and applies the faults to its page's messages. */
  attach<V>(cluster: Cluster<V>, tab: OpenedTab<V>): void {
    const { clock } = tab.setup.platform;
    const faults = new PageFaults(tab.topics, { clock, seed: this.now() >>> 0, onHit: this.#onHit });
    faults.setView(this.#view);
    this.#openings = [...this.#open(), { cluster, tab, data: tab.data, faults }];
    recordCalls(
      tab.data,
      this.#recorder(() => tab.supervisor.keys.clusterId),
    );
  }

  /**
   * Records the reads of a guest that is about to connect. Its presence and action writes are recorded by the members
   * that perform them.
   */
  attachGuest<V>(guest: Guest<V>, options: unknown): TestedGuest {
    const tested = new TestedGuest(guest, options);
    this.#guests = [...this.#guests.filter(({ status }) => status !== null), tested];
    recordReads(
      tested.data,
      this.#recorder(() => tested.cluster),
    );
    return tested;
  }

  /** Returns the setup of a member whose connections obey the faults. */
  withFaults<V>(setup: AppSetup<V>): AppSetup<V> {
    const { platform, guestNetwork } = setup;
    return {
      ...setup,
      platform: this.#blocks.wrap(platform),
      guestNetwork: guestNetwork && this.wires.wrap(guestNetwork, platform.clock),
    };
  }

  async setView(view: FaultView): Promise<void> {
    if (view.version >= this.#view.version) this.#view = view;
    this.#blocks.setView(this.#view);
    this.wires.setView(this.#view);
    for (const { faults } of this.#open()) faults.setView(this.#view);
    await Promise.all([...this.workers].map((worker) => worker.setView(view)));
  }

  async act(action: TabAction): Promise<void> {
    if (action !== 'crash' && action !== 'restart') {
      await Promise.all([...this.workers].map((worker) => worker.act(action)));
      return;
    }
    await this.flush();
    for (const { tab } of this.#open()) {
      const { run } = tab.supervisor;
      run?.terminate();
      // The test has requested this restart, so it does not count as a failure of the node.
      if (action === 'restart')
        run?.stop({
          reason: 'The test has ended the worker.',
          canRestart: true,
          isResolved: true,
          advice: { code: 'follow-message', text: '' },
        });
    }
  }

  statuses(): Promise<OpeningStatus[]> {
    return Promise.resolve([
      ...this.#open().map(statusOf),
      ...this.#guests.flatMap(({ status }) => status ?? []),
    ]);
  }

  async readBack(clusterId: string, keys: readonly string[]): Promise<void> {
    const readers = this.#open().filter(
      ({ cluster, tab }) => cluster.status.hasQuorum && tab.supervisor.keys.clusterId === clusterId,
    );
    // Ignore read errors. They are recorded in the history as failures, which do not affect the verdict.
    await Promise.allSettled(readers.flatMap(({ data }) => keys.map((key) => data.items([key], {}))));
  }

  reportHeldLocks(): Promise<void> {
    for (const report of this.#holders) report();
    return Promise.resolve();
  }

  async startApart(): Promise<void> {
    for (const { cluster, tab } of this.#open()) {
      // `startAnew` asks the other pages whether they have a majority, and fault rules do not block that query. Mute
      // the mesh so that they cannot be asked. The successor room gets a new mesh.
      const { mesh = null } = tab.supervisor.run ?? {};
      if (mesh === null) throw new Error('stageFork: the tab’s node has stopped.');
      const send = mesh.send.bind(mesh);
      mesh.send = () => false;
      await cluster.startAnew().finally(() => (mesh.send = send));
    }
  }

  async flush(): Promise<void> {
    await Promise.all([...this.workers].map((worker) => worker.flush()));
  }

  readonly #onHit = (rule: string): void => {
    if (!this.#hits.has(rule)) this.uplink.report({ type: 'hit', rule });
    this.#hits.add(rule);
  };

  #recorder(clusterOf: () => string): BeginCall {
    const { uplink } = this;
    return (call) => {
      const id = (this.#lastCall += 1);
      const stamp = () => ({ id, cluster: clusterOf(), atMs: this.now() });
      uplink.report({ ...stamp(), type: 'call', call });
      return {
        answer: (answer) => uplink.report({ ...stamp(), type: 'answer', answer }),
        hold: (signal) => {
          const report = (type: 'held' | 'released' = 'held'): void => {
            // Take the timestamp first. Reading `aborted` checks the lease, so if it is false, the lock was held at
            // that time.
            const stamped = stamp();
            if (!signal.aborted) uplink.report({ ...stamped, type });
          };
          this.#holders.add(report);
          return () => {
            this.#holders.delete(report);
            report('released');
          };
        },
      };
    };
  }

  #open(): Opening[] {
    return this.#openings.filter(({ tab }) => !tab.supervisor.isClosed);
  }
}

function statusOf({ cluster: { status, invitation }, tab: { supervisor, setup } }: Opening): OpeningStatus {
  const { term = 0, voting } = supervisor.run?.status ?? {};
  return {
    cluster: supervisor.keys.clusterId,
    invitation,
    guest: null,
    member: supervisor.run?.memberId ?? null,
    isReady: status.phase === 'ready',
    leads: status.role === 'leader' && status.hasQuorum ? term : null,
    message: status.message,
    isForked: status.isForked,
    lacksMajority: (status.outage?.needed ?? 0) > 0,
    isEssential: status.isEssential,
    voters: voting?.isSettled === true ? (voting.electorates[0]?.length ?? 0) : 0,
    maxVoters: voting?.policy.voters ?? 1,
    isKeeper:
      setup.keeper === true || status.members.some(({ name, isKeeper }) => isKeeper && name === status.name),
    onlyKeepersVote: status.members.every(({ kind, isKeeper }) => isKeeper || kind === 'learner'),
    unreachable: status.members.flatMap(({ id, reachable }) => (reachable ? [] : id)),
  };
}
