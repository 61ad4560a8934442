import { ClusterError } from '../../../../src/rooms/library/index.ts';
import { isReady } from '../days/judge.ts';
import type { DayPerson, DayRoom, Visit } from '../days/room.ts';
import type { Histories } from './histories.ts';
import type { Life } from './life.ts';

const SPARE_COPY_MS = 30_000;

const isQuiet = (visit: Visit): boolean => isReady(visit) && visit.cluster.status.message === null;
const isTold = ({ cluster: { status } }: Visit): boolean => status.isForked && status.message !== null;

/** Checks that the browsers behave as the manual says once they are all open and connected. */
export class CopiesMeeting {
  constructor(
    private readonly room: DayRoom,
    private readonly histories: Histories,
    private readonly life: Life,
    /** The members that a restored browser has lost altogether, as if they were wiped. */
    private readonly wiped: readonly string[],
  ) {}

  get #limitMs(): number {
    return 30_000 + 20 * this.room.timeoutMs;
  }

  /** Checks the outcome of the meeting. Resolves with false if the cluster reports that it cannot continue. */
  async judge(): Promise<boolean> {
    const { room, histories, life } = this;
    const { referee, visits } = room;
    const isUnited = (): boolean => this.#isUnited && !histories.isForked;
    await room.until(() => isUnited() || visits.every(isTold), this.#limitMs, 3000 + 3 * room.timeoutMs);
    const quiet = new Set(visits.filter(isQuiet).map((visit) => histories.keysOf(visit).join()));
    referee.check(quiet.size <= 1, 'silent', this.#describe());
    histories.noteHeld();
    if (histories.isForked || visits.some(isTold)) {
      referee.check(histories.isForked || life.hasUnknownWrite, 'falseAlarm', this.#describe());
      if (!visits.some(isTold)) this.#checkKept();
      referee.check(
        histories.areEqual ? visits.some(isTold) : visits.every(isTold),
        'fork',
        this.#describe(),
      );
      referee.note('fork reported');
      await this.#choose();
    }
    if (!this.#isUnited && this.#lacksWipedVoter) {
      referee.note('votes lost');
      return false;
    }
    referee.check(this.#isUnited, 'catchesUp', this.#describe());
    this.#checkKept();
    for (const visit of visits)
      referee.check((await room.write(visit)) !== null, 'works', `${visit.name} cannot write`);
    referee.note('united');
    return true;
  }

  get #isUnited(): boolean {
    const { visits } = this.room;
    const names = new Set(visits.map(({ cluster }) => cluster.status.name));
    return visits.every(isQuiet) && this.histories.areEqual && names.size === visits.length;
  }

  get #lacksWipedVoter(): boolean {
    const statuses = this.room.visits.map(({ cluster }) => cluster.status);
    const voters = statuses.flatMap(({ members }) => members.filter(({ kind }) => kind === 'voter'));
    const areTold = statuses.every(({ hasQuorum, message }) => !hasQuorum && message !== null);
    return areTold && voters.some(({ id }) => this.wiped.includes(id));
  }

  /** The keys that the browser must keep, and that none of its open tabs shows. */
  #unshownKeysOf(person: DayPerson): string[] {
    const shown = person.visits.flatMap((visit) => this.histories.keysOf(visit));
    return (this.histories.held.get(person) ?? []).filter((key) => !shown.includes(key));
  }

  #checkKept(): void {
    const { room, histories } = this;
    for (const person of histories.held.keys()) {
      const lost = this.#unshownKeysOf(person);
      room.referee.check(lost.length === 0, 'lastCopy', `${person.name} has lost ${lost.join()}`);
    }
  }

  /** The users agree on one tab's data. Tabs with diverging writes discard them. */
  async #choose(): Promise<void> {
    const { room, histories } = this;
    // If the open tabs agree, the fork's other side is in a closed replica. Opening more tabs reveals it.
    for (const person of histories.areEqual ? room.present : [])
      while (person.visits.length < person.browser.storage.members.length) await this.life.openTab(person);
    await room.sleep(2000 + 3 * room.timeoutMs);
    this.#checkKept();
    const chosen = histories.keysOf(room.pick(room.visits));
    const isOtherSide = (visit: Visit): boolean =>
      histories.keysOf(visit).some((key, at) => key !== (chosen[at] ?? key));
    for (const { name, cluster, person } of room.visits.filter(isOtherSide)) {
      const refusal = await room.settle(cluster.startAnew(), this.#limitMs);
      const isRefused = refusal instanceof ClusterError && refusal.code === 'newer-copy';
      room.referee.check(isRefused, 'lastCopy', `startAnew() of ${name} does not throw newer-copy`);
      const result = await room.settle(cluster.startAnew({ successor: 'force' }), this.#limitMs);
      room.referee.check(result !== null && 'value' in result, 'fork', `${name} cannot change sides`);
      histories.held.set(person, chosen);
    }
    // A closed replica may still hold the other side. Its browser notices when the replica is due for deletion.
    await room.sleep(SPARE_COPY_MS + 3 * room.timeoutMs);
    for (const { cluster, person } of room.visits.filter(isTold).filter(isReady))
      if (person.browser.storage.members.length > person.visits.length)
        await room.settle(cluster.startAnew({ successor: 'ignore' }), this.#limitMs);
    await room.until(() => this.#isUnited, this.#limitMs, 3 * room.timeoutMs);
  }

  #describe(): string {
    const describe = (visit: Visit): string => {
      const { name, phase, message } = visit.cluster.status;
      const last = this.histories.keysOf(visit).at(-1);
      return `${visit.name} (${name}, ${phase}, up to ${last}): ${message ?? 'No message.'}`;
    };
    return this.room.visits.map(describe).join(' ');
  }
}
