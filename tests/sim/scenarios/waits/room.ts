import type { Replica } from '../../../../src/node/replica/replica.ts';
import {
  describeShape,
  drawShape,
  hasFixedQuorum,
  memberOptions,
  plainShape,
  votingBrowsers,
  type RoomShape,
} from '../room-shape.ts';
import type { SeedOptions } from '../../../../src/sim/invariants/result.ts';
import { TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { drawNetwork } from '../tabs/scenario-runner.ts';
import { SeededRoom } from '../tabs/seeded-room.ts';
import { TabReferee } from '../../tab-checks/tab-referee.ts';
import type { CallerRole } from './limits.ts';
import { isSoleVoter, openGuest, openMember, RIGHTS, type Opening } from './opening.ts';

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
  readonly #shape: RoomShape;
  readonly #links: Partial<Record<CallerRole, string>> = {};
  #openings = 0;

  constructor(options: SeedOptions) {
    super(options.seed ^ 0x3a17);
    const { seed, nodes, narrate } = options;
    const plain = plainShape(nodes);
    this.#shape = drawShape(options) ?? { ...plain, browsers: plain.browsers + (seed % 2) };
    const { browsers, voters } = this.#shape;
    this.network = new TabNetwork({
      ...drawNetwork(seed, voters, false, LIMITS),
      onReplica: (replica, _worker, clusterId, browser) => {
        this.referee.follow(replica, clusterId, browser);
        this.replicas.push(replica);
        this.referee.trustDisk(replica);
      },
    });
    this.referee = new TabReferee(this.network.time, 'waits', narrate);
    this.referee.note('shape', describeShape(this.#shape));
    const personAt = (role: CallerRole, at: number): WaitingPerson => ({
      name: `${role} ${at + 1}`,
      role,
      tab: this.network.openTab(),
      opening: null,
    });
    this.people = [
      ...Array.from({ length: browsers }, (_, at) => personAt('member', at)),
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

  /** Whether the room must be able to write without any one of its browsers, throughout the run. */
  get #toleratesAbsence(): boolean {
    return hasFixedQuorum(this.#shape) && votingBrowsers(this.#shape) > 1;
  }

  /** Whether a member may call `leave`. In a room that must tolerate an absence, that requires a spare browser. */
  get allowsLeave(): boolean {
    const { browsers, keepers, voters } = this.#shape;
    return this.#toleratesAbsence ? keepers === 0 && browsers > voters : browsers > 1;
  }

  /** Whether the manual lets the room stop while this person is away. */
  dependsOn({ opening }: WaitingPerson): boolean {
    return !this.#toleratesAbsence && opening !== null && isSoleVoter(opening);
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

  async #open(person: WaitingPerson, name: string): Promise<Opening> {
    const { tab, role } = person;
    if (role === 'guest') return openGuest(tab, name, this.#links.guest ?? '');
    const options = memberOptions(this.#shape, this.people.indexOf(person));
    const opening = await openMember(tab, name, this.#links.member, options);
    this.#links.member ??= opening.cluster.invitation;
    this.#links.guest ??= await opening.cluster.invite(RIGHTS);
    return opening;
  }
}
