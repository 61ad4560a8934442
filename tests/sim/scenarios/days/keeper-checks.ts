import type { DayRoom } from './room.ts';

/** Checks what the statuses say about keepers. */
export class KeeperChecks {
  /** The names of the voters that were keepers when the votes last settled. */
  #voting: readonly string[] = [];

  constructor(private readonly room: DayRoom) {}

  /** Checks that each tab knows which open tabs are keepers. Call it once the cluster is idle. */
  checkFlags(): void {
    const { visits, keepers, referee } = this.room;
    for (const { name, cluster } of visits) {
      const flagged = cluster.status.members.filter(({ isKeeper }) => isKeeper);
      for (const other of visits) {
        const isFlagged = flagged.some((member) => member.name === other.cluster.status.name);
        referee.check(
          isFlagged === keepers.includes(other.person),
          'status',
          `${name} says that ${other.name} is ${isFlagged ? 'a' : 'not a'} keeper`,
        );
      }
      this.#voting = flagged.flatMap((member) => (member.kind === 'voter' ? member.name : []));
    }
  }

  /** A tab that waits only for keepers must not offer to start anew. A tab that waits for people must not blame a keeper. */
  checkOutages(): void {
    const { visits, keepers, owners, referee } = this.room;
    const isOfKeeper = (member: string): boolean => keepers.some((person) => person === owners.get(member));
    for (const { name, cluster } of visits) {
      const { outage, message } = cluster.status;
      const invitesFork =
        outage?.cause === 'others-left' && outage.missing.every((member) => this.#voting.includes(member));
      const blamesKeeper = outage?.cause === 'keeper-away' && !outage.missing.every(isOfKeeper);
      referee.check(
        !invitesFork && !blamesKeeper,
        'status',
        `${name} is wrong about the keepers: ${message}`,
      );
    }
  }
}
