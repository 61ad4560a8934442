import type { Replica } from '../../../node/replica/replica.ts';
import { TabNetwork } from '../../platform/network.ts';
import type { SimTab } from '../../platform/tab.ts';
import { drawNetwork } from '../tabs/scenario-runner.ts';
import { SeededRoom } from '../tabs/seeded-room.ts';
import { TabReferee } from '../../tab-checks/tab-referee.ts';
import type { CallerRole } from './limits.ts';
import { openGuest, openMember, RIGHTS, type Opening } from './opening.ts';

const GUESTS = 2;
/** Lowering these limits must not make any call fail or take longer. */
const LIMITS = ['historyChanges', 'staleReceipts', 'predictedScopes', 'commandBatchBytes'] as const;

export interface WaitingPerson {
  readonly name: string;
  readonly role: CallerRole;
  tab: SimTab;
  /** The current opening, or null while the tab is closed or still opening the cluster. */
  opening: Opening | null;
}

/** Members and guests, each in a browser of its own. */
export class WaitRoom extends SeededRoom {
  readonly network: TabNetwork;
  readonly referee: TabReferee;
  readonly people: WaitingPerson[];
  readonly replicas: Replica[] = [];
  readonly #links: Partial<Record<CallerRole, string>> = {};
  #openings = 0;

  constructor(seed: number, nodes: number | null, narrate?: (line: string) => void) {
    super(seed ^ 0x3a17);
    const voters = nodes ?? 3;
    this.network = new TabNetwork({
      ...drawNetwork(seed, voters, false, LIMITS),
      onReplica: (replica, _worker, clusterId, browser) => {
        this.referee.follow(replica, clusterId, browser);
        this.replicas.push(replica);
        this.referee.trustDisk(replica);
      },
    });
    this.referee = new TabReferee(this.network.time, 'waits', narrate);
    const personAt = (role: CallerRole, at: number): WaitingPerson => ({
      name: `${role} ${at + 1}`,
      role,
      tab: this.network.openTab(),
      opening: null,
    });
    this.people = [
      ...Array.from({ length: voters + (seed % 2) }, (_, at) => personAt('member', at)),
      ...Array.from({ length: GUESTS }, (_, at) => personAt('guest', at)),
    ];
  }

  get members(): WaitingPerson[] {
    return this.people.filter(({ role }) => role === 'member');
  }

  /**
   * The longest round trip between two tabs. A guest's path may go through the server, which doubles the usual delay.
   */
  get roundTripMs(): number {
    const extraMs = Math.max(...this.people.map(({ tab }) => tab.browser.extraDelayMs));
    return 2 * (extraMs + 2 * this.network.options.networkMs[1]);
  }

  get term(): number {
    return Math.max(...this.replicas.map(({ raft }) => raft.term));
  }

  /** The first member creates the cluster, and invites the guests. */
  async form(): Promise<void> {
    for (const person of this.people) await (await this.open(person)).cluster.ready();
  }

  async open(person: WaitingPerson): Promise<Opening> {
    const name = `${person.name}.${(this.#openings += 1)}`;
    const opening = await this.#open(person, name);
    const { cluster } = opening;
    cluster.addEventListener('change', () =>
      this.referee.note(
        `phase ${cluster.status.phase}`,
        `${name} ${'role' in cluster.status ? cluster.status.role : ''} ${cluster.status.message ?? ''}`,
      ),
    );
    person.opening = opening;
    return opening;
  }

  async #open({ tab, role }: WaitingPerson, name: string): Promise<Opening> {
    if (role === 'guest') return openGuest(tab, name, this.#links.guest ?? '');
    const opening = await openMember(tab, name, this.#links.member);
    this.#links.member ??= opening.cluster.invitation;
    this.#links.guest ??= await opening.cluster.invite(RIGHTS);
    return opening;
  }
}
