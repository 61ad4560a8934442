import { isReady } from '../days/judge.ts';
import type { DayPerson, DayRoom, Visit } from '../days/room.ts';
import { EPHEMERAL, type Histories } from './histories.ts';

/** A view shows its tab's write within this time. */
const VIEW_MS = 10;

/** The users' ordinary activity before and after a disk is restored or copied. */
export class Life {
  /** A write has ended without an answer, so a log may hold one that no tab has shown. */
  hasUnknownWrite = false;
  /**
   * Whether tabs write ephemeral keys. Runs with frequent snapshots do not, because in a snapshot the deletion of an
   * ephemeral key counts as a write.
   */
  hasEphemeralKeys = true;

  constructor(
    private readonly room: DayRoom,
    private readonly histories: Histories,
  ) {}

  async open(people: readonly DayPerson[]): Promise<void> {
    const { room } = this;
    const closed = people.filter(({ visits }) => visits.length === 0);
    const tabs = closed.flatMap((person) => (room.chance(0.25) ? [person, person] : [person]));
    await Promise.all(
      tabs.map((person) => room.sleep(room.draw([0, 1500])).then(() => this.openTab(person))),
    );
  }

  async openTab(person: DayPerson): Promise<Visit> {
    const { room } = this;
    const restored = room.chance(0.3) ? person.closedTabs.shift() : undefined;
    const visit = await room.open(person, restored ?? room.network.openTab(person.browser));
    this.histories.follow(visit);
    // Like a presence update, this write is not awaited.
    if (room.chance(0.3) && this.hasEphemeralKeys)
      void room.settle(visit.cluster.put(visit.name, EPHEMERAL, { ephemeral: true }), room.timeoutMs);
    return visit;
  }

  close(people: readonly DayPerson[]): void {
    const { room } = this;
    for (const visit of people.flatMap(({ visits }) => visits)) room.close(visit, room.chance(0.8));
  }

  /** Closes all tabs once the data that they show is on disk, but before the commit index is. */
  async writeAndClose(): Promise<void> {
    const { room } = this;
    const writer = room.visits.findLast(isReady);
    if (writer === undefined) return;
    if ((await room.write(writer)) === null) this.hasUnknownWrite = true;
    await room.sleep(VIEW_MS);
    const earlier = new Map(this.histories.held);
    const people = room.present;
    this.histories.noteHeld();
    await room.sleep(3 * room.network.options.diskMs[1]);
    this.close(room.people);
    // A killed browser has the entry, but may no longer know that it was committed (docs/guarantees.md).
    for (const person of people.filter(({ wasKilled }) => wasKilled)) {
      this.histories.held.set(person, earlier.get(person) ?? []);
      this.hasUnknownWrite = true;
    }
    room.referee.note('closed after a write');
  }

  /** The people write, if their tabs become ready. Then the room is idle for a moment. */
  async work(people: readonly DayPerson[], writes: number): Promise<void> {
    const { room } = this;
    const visits = people.flatMap((person) => person.visits);
    await room.until(() => visits.every(isReady), 3000 + 3 * room.timeoutMs, room.timeoutMs);
    for (let left = writes; left > 0 && visits.some(isReady); left -= 1)
      if ((await room.write(room.pick(visits.filter(isReady)))) === null) this.hasUnknownWrite = true;
    await room.sleep(1000 + room.timeoutMs);
    this.histories.noteHeld();
  }
}
