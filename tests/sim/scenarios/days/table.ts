import type { Quorum } from '../../../../src/rooms/library/index.ts';
import type { DayPerson, DayRoom } from './room.ts';

/** The table "Which tabs must be open" of docs/guarantees.md, with its rule for keepers. It knows only what the tabs' statuses show. */
export class Table {
  /** The current guarantee: the room can write if any `needed` of the browsers in `among` are present. */
  #promise: { readonly among: readonly DayPerson[]; readonly needed: number } = { among: [], needed: 1 };
  /**
   * The voting browsers when vote placement last finished. If two browsers vote, only the one with the majority is
   * listed.
   */
  #voting: readonly DayPerson[] = [];
  /** A browser has called `leave` since the votes last settled. */
  #hasLeaver = false;
  /** True if keepers held the votes when vote placement last finished. */
  #hadKeepers = false;

  constructor(private readonly room: DayRoom) {}

  get quorum(): Quorum {
    return this.#presentKeepers.length > 0 ? 'fixed' : this.room.policy.quorum;
  }

  get #presentKeepers(): DayPerson[] {
    return this.room.present.filter((person) => this.room.keepers.includes(person));
  }

  /** The present browsers that may have a vote. */
  get #eligible(): DayPerson[] {
    return this.#presentKeepers.length > 0 ? this.#presentKeepers : this.room.present;
  }

  canWrite(people: readonly DayPerson[]): boolean {
    const { among, needed } = this.#promise;
    return among.filter((person) => people.includes(person)).length >= needed;
  }

  /** Describes how the vote placement differs from the manual. Null if it matches. */
  misplacement(): string | null {
    const { policy, keepers } = this.room;
    const present = this.#eligible;
    const hasKeepers = this.#presentKeepers.length > 0;
    const owners = this.#ownersOfVotes();
    const voting = votingOf(owners);
    const shown = owners.map((owner) => owner?.name ?? 'nobody').join(', ');
    const staysWithKeepers = this.#hadKeepers && !this.#hasLeaver;
    if (
      (hasKeepers || staysWithKeepers) &&
      owners.some((owner) => owner !== undefined && !keepers.includes(owner))
    )
      return `only keepers should vote, but the voters are ${shown}`;
    const fit = Math.min(policy.voters, present.length - 1 + (present.length % 2));
    const isKept = this.quorum === 'fixed' && !this.#hasLeaver && hasKeepers === this.#hadKeepers;
    const least = Math.max(fit, isKept ? this.#voting.length : 0);
    // A fixed quorum may grow while a browser's absence is not noticed yet.
    const most = this.quorum === 'fixed' ? policy.voters : fit;
    if (voting.length < least || voting.length > most || owners.length % 2 === 0)
      return `${least} browsers should vote, but the voters are ${shown}`;
    if (voting.length > 1 && new Set(owners).size < owners.length) return `a browser votes twice: ${shown}`;
    if (voting.filter((person) => present.includes(person)).length < Math.min(present.length, voting.length))
      return `a present browser should have replaced an absent voter: ${shown}`;
    const hasMoved =
      isKept && this.#voting.length === 1 && voting.length === 1 && voting[0] !== this.#voting[0];
    return hasMoved ? `the first browser has lost its majority: ${shown}` : null;
  }

  /** Updates the guarantee once vote placement has finished. */
  onSettled(): void {
    this.#voting = votingOf(this.#ownersOfVotes());
    this.#hasLeaver = false;
    this.#hadKeepers = this.#presentKeepers.length > 0;
    this.#promise = { among: this.#voting, needed: Math.floor(this.#voting.length / 2) + 1 };
  }

  /**
   * Browsers are about to depart, and `leavers` call `leave`. If votes can move meanwhile, only the present browsers
   * together are guaranteed to be able to write.
   */
  onDeparture(leavers: readonly DayPerson[]): void {
    const { present } = this.room;
    const isLeave = leavers.some((person) => this.#eligible.includes(person));
    const hasSpare =
      this.#voting.length > 1 && this.#eligible.some((person) => !this.#voting.includes(person));
    this.#hasLeaver ||= isLeave;
    if (isLeave || hasSpare || this.quorum === 'dynamic')
      this.#promise = { among: present, needed: present.length };
  }

  #ownersOfVotes(): (DayPerson | undefined)[] {
    const members = this.room.visits[0]?.cluster.status.members ?? [];
    return members.filter(({ kind }) => kind === 'voter').map(({ id }) => this.room.ownerOf(id));
  }
}

function votingOf(owners: readonly (DayPerson | undefined)[]): DayPerson[] {
  const people = [...new Set(owners)].filter((owner) => owner !== undefined);
  const holder = people.find(
    (person) => 2 * owners.filter((owner) => owner === person).length > owners.length,
  );
  return holder === undefined ? people : [holder];
}
