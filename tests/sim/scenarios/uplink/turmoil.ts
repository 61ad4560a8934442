import { ClusterError } from '../../../../src/rooms/library/index.ts';
import type { UplinkMember, UplinkRoom } from './room.ts';
import { checkRows, drawRows, type Rows } from './transfers.ts';

export const UPSETS = ['forced election', 'pause', 'reload', 'member leaves'] as const;

const UPSET_COUNT = [2, 3] as const;
const UPSET_GAP_MS = [0, 5000] as const;
const PAUSE_MS = [500, 4000] as const;
const SMALL_WRITE_GAP_MS = [500, 1500] as const;
const VALUE_BYTES = 30_000;
/** Each large write is half as large as an ordinary transfer. */
const SIZE_DIVISOR = 2;

interface Call {
  readonly member: UplinkMember;
  readonly isLarge: boolean;
}

/** Combines large writes on slow lines with elections, pauses, reloads and departures. */
export class Turmoil {
  /** The values that every member must have at the end. */
  readonly #acknowledged = new Map<string, string>();
  /** The calls in progress. Those of a page that has ended never settle. */
  readonly #calls = new Set<Call>();
  /** The last call that wrote each title. */
  readonly #lastWrites = new Map<string, Call>();
  /** Until this time, a paused device's line made no progress. */
  #pausedUntil = -Infinity;
  #saveCount = 0;
  #isOver = false;

  constructor(private readonly room: UplinkRoom) {}

  async play(): Promise<Rows> {
    const { room } = this;
    const isPending = ({ member }: Call): boolean => room.members.includes(member);
    room.limitUplinks();
    for (const member of room.members) void this.#keepWriting(member);
    for (let left = room.draw(UPSET_COUNT); left > 0; left -= 1) {
      const writer = room.pick(room.members);
      const savesDuringUpset = room.chance(0.3);
      if (!savesDuringUpset) void this.#save(writer);
      await room.sleep(room.draw(UPSET_GAP_MS));
      const upset = this.#upset(room.chance(0.5) ? writer : room.pick(room.members));
      await room.sleep(room.draw([0, 100]));
      if (savesDuringUpset) void this.#save(room.pick(room.members));
      await upset;
    }
    await room.until(() => ![...this.#calls].some((call) => call.isLarge && isPending(call)));
    this.#isOver = true;
    await room.until(() => ![...this.#calls].some(isPending));
    const rows = Array.from(this.#acknowledged, ([put, value]) => ({ put, value }));
    await checkRows(room, rows);
    return rows;
  }

  async #upset(member: UplinkMember): Promise<void> {
    const { room } = this;
    const { name, tab } = member;
    const upset = room.pick(
      room.members.length > 2 ? UPSETS : UPSETS.filter((each) => each !== 'member leaves'),
    );
    room.referee.note(upset, name);
    if (upset === 'forced election') tab.worker?.replica?.driver.campaign();
    else if (upset === 'reload') await this.#reload(member);
    else if (upset === 'member leaves')
      await room.depart(member).catch((error: unknown) => this.#onError(error));
    else {
      const pauseMs = room.draw(PAUSE_MS);
      this.#pausedUntil = room.now + pauseMs;
      tab.browser.sleep();
      await room.sleep(pauseMs);
      tab.browser.wake();
    }
  }

  /** The new page sets the title, which no write of the old page may overwrite. */
  async #reload(old: UplinkMember): Promise<void> {
    const { room } = this;
    old.tab.closeWithGoodbye();
    room.forget(old);
    const member = await room.join(old.tab, old.position);
    await member.cluster.ready();
    void this.#keepWriting(member);
    void this.#write(member, [], 'after a reload');
  }

  #save(member: UplinkMember): Promise<void> {
    const { room } = this;
    const prefix = `save-${(this.#saveCount += 1)}`;
    const rows = drawRows(room, VALUE_BYTES, SIZE_DIVISOR * (room.members.length - 1)).slice(
      0,
      room.network.options.config.limits.transactionInstructions - 1,
    );
    return this.#write(
      member,
      rows.map(({ put, value }) => ({ put: `${prefix}/${put}`, value })),
      prefix,
    );
  }

  /** Writes rows together with the member's title. Only the title of its last write is known to stay. */
  async #write(member: UplinkMember, rows: Rows, title: string): Promise<void> {
    const call = { member, isLarge: true };
    const key = `title/${member.name}`;
    this.#acknowledged.delete(key);
    this.#lastWrites.set(key, call);
    this.#calls.add(call);
    this.room.referee.note('call', `"${title}" of ${member.name}`);
    try {
      await member.cluster.transact({ then: [...rows, { put: key, value: title }] });
      this.room.referee.note('answer', `"${title}" of ${member.name}`);
      for (const { put, value } of rows) this.#acknowledged.set(put, value);
      if (this.#lastWrites.get(key) === call) this.#acknowledged.set(key, title);
    } catch (error) {
      this.#onError(error);
    }
    this.#calls.delete(call);
  }

  async #keepWriting(member: UplinkMember): Promise<void> {
    const { room } = this;
    const { cluster, name } = member;
    let disturbedAt = -Infinity;
    cluster.addEventListener('change', () => {
      if (cluster.status.phase !== 'ready') disturbedAt = room.now;
    });
    while (!this.#isOver && room.members.includes(member)) {
      const call = { member, isLarge: false };
      const calledAt = room.now;
      if (cluster.status.phase !== 'ready') disturbedAt = calledAt;
      this.#calls.add(call);
      room.referee.note('call', `put of ${name}`);
      try {
        await cluster.put(`note/${name}`, String(calledAt));
        room.referee.note('answer', `put of ${name} after ${room.now - calledAt} ms`);
      } catch (error) {
        this.#onError(error);
        const isTimeout = error instanceof ClusterError && error.code === 'timed-out';
        const isExcused = Math.max(disturbedAt, this.#pausedUntil) >= calledAt;
        room.referee.check(
          !isTimeout || isExcused,
          'works',
          `a small write of ${name} times out in a ready tab`,
        );
      }
      this.#calls.delete(call);
      await room.sleep(room.draw(SMALL_WRITE_GAP_MS));
    }
  }

  #onError(error: unknown): void {
    this.room.referee.check(error instanceof ClusterError, 'errors', String(error));
    this.room.referee.note('error', String(error));
  }
}
