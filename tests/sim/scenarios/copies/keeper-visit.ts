import { isReady } from '../days/judge.ts';
import type { DayPerson, DayRoom, Visit } from '../days/room.ts';

const WAYS = ['closed', 'killed', 'browser killed'] as const;

/**
 * A keeper with two tabs loses one and leaves the room. It then returns as an ordinary member, with the lost tab's
 * replica.
 */
export class KeeperVisit {
  constructor(private readonly room: DayRoom) {}

  get #limitMs(): number {
    return 30_000 + 20 * this.room.timeoutMs;
  }

  async play(): Promise<void> {
    const { room } = this;
    const person = room.addPerson('Kiosk');
    // If there is another keeper, this browser has no vote to hand over.
    const others = room.chance(0.4) ? [room.addPerson('Server')] : [];
    room.keepers = [...room.keepers, ...others, person];
    for (const opener of [...others, person, person]) await this.#open(opener);
    const way = room.pick(WAYS);
    for (const visit of room.some(person.visits, way === 'browser killed' ? 2 : 1))
      room.close(visit, way === 'closed');
    if (person.visits.length === 0) await this.#open(person);
    await this.#quiesce();
    const last = room.pick(person.visits);
    const result = await room.settle(last.cluster.leave(), this.#limitMs);
    room.referee.check(result !== null && 'value' in result, 'handOver', `${last.name} failed to leave`);
    room.close(last);
    room.referee.note('keeper left', way);
    room.keepers = room.keepers.filter((keeper) => keeper !== person);
    const { name, cluster } = await this.#open(person);
    const { members, name: member } = cluster.status;
    const isKeeper = members.some((each) => each.isKeeper && each.name === member);
    room.referee.check(!isKeeper, 'announced', `${name} is a keeper, although its browser has left`);
  }

  async #open(person: DayPerson): Promise<Visit> {
    const visit = await this.room.open(person, this.room.network.openTab(person.browser));
    await this.#quiesce();
    return visit;
  }

  async #quiesce(): Promise<void> {
    const { room } = this;
    const isRested = await room.until(() => room.visits.every(isReady), this.#limitMs, 2 * room.timeoutMs);
    room.referee.check(isRested, 'works', 'the tabs do not become ready with a keeper in the room');
  }
}
