import { createRandom, mixSeed, nextFraction } from '../../../../src/core/common/random.ts';
import { drawShape } from '../room-shape.ts';
import type { RunResult, SeedOptions } from '../../../../src/sim/invariants/result.ts';
import type { SimProfile } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { isReady } from '../days/judge.ts';
import { DayRoom, type DayPerson } from '../days/room.ts';
import { Histories } from './histories.ts';
import { KeeperVisit } from './keeper-visit.ts';
import { Life } from './life.ts';
import { CopiesMeeting } from './meeting.ts';

const LIMIT_MS = 3_600_000;
const FAULTS = ['restored', 'copied'] as const;

export const MUST_HAPPEN_TO_COPIES = [
  ...FAULTS.flatMap((fault) =>
    ['leader', 'follower', 'learner', 'sole voter'].map((role) => `${fault} ${role}`),
  ),
  'with a snapshot',
  'without a snapshot',
  'closed after a write',
  'browser killed',
  'others open',
  'others closed',
  'fork reported',
  'united',
  'keeper left',
];

interface Backup {
  readonly profile: SimProfile;
  readonly held: readonly string[];
  /** The role of the browser's first tab when the backup was taken. */
  readonly role: string;
}

/**
 * Runs one seed in which a browser's storage returns to an earlier moment, or is copied to a second browser.
 *
 * Replicas must never diverge silently or mix two histories, and every reported fork must be real. These checks use
 * only the tabs' views and statuses. Raft's invariants are checked only until the copy, because Raft assumes that
 * disks never go back in time.
 */
export async function runCopies(options: SeedOptions): Promise<RunResult> {
  const { seed, mutant } = options;
  const room = new DayRoom(options, drawShape(options), false);
  const story = new CopyStory(room, nextFraction(createRandom(mixSeed(seed, 'haste'))) < 0.4);
  await room.referee.play(() => story.play(), mutant, LIMIT_MS);
  return room.referee.resultOf({
    seed,
    elections: Math.max(1, ...room.replicas.map(({ raft }) => raft.term)) - 1,
    committed: Math.max(0, ...room.replicas.map(({ raft }) => raft.commitIndex)),
    faults: story.faults,
  });
}

class CopyStory {
  readonly faults = new Map<string, number>();
  readonly #histories: Histories;
  readonly #life: Life;

  /** `isHasty`: all tabs close just after the last write before the fault. */
  constructor(
    private readonly room: DayRoom,
    private readonly isHasty: boolean,
  ) {
    this.#histories = new Histories(room);
    this.#life = new Life(room, this.#histories);
    // Histories diverge most often in small rooms, where one browser is a large share of the votes.
    if (room.shape === null) room.people.splice(room.pick([2, 2, 3, 3, 6]));
    const { options } = room.network;
    const snapshots = { snapshotEntries: room.draw([5, 20]), retainedEntries: room.draw([0, 5]) };
    this.#life.hasEphemeralKeys = !room.chance(0.5);
    if (!this.#life.hasEphemeralKeys)
      options.config = { ...options.config, limits: { ...options.config.limits, ...snapshots } };
  }

  async play(): Promise<void> {
    const { room } = this;
    await this.#playFault();
    await room.checkIdle(this.#life.hasEphemeralKeys);
    if (room.visits.every(isReady) && room.chance(0.3)) await new KeeperVisit(room).play();
  }

  async #playFault(): Promise<void> {
    const { room } = this;
    const life = this.#life;
    const creator = room.pick(room.people.slice(0, 1));
    await life.openTab(creator);
    await life.open(room.people);
    await life.work(room.people, room.draw([5, 25]));
    const owner = room.chance(0.6) ? (room.keepers[0] ?? creator) : room.pick(room.people);
    const backup = this.#backUp(owner);
    for (let left = room.draw([0, 2]); left > 0; left -= 1) await this.#goOn();
    if (this.isHasty) await life.writeAndClose();
    const members = owner.browser.storage.members;
    const victim = this.#strike(owner, backup);
    const wiped = members.filter((member) => room.ownerOf(member) === undefined);
    await this.#liveApart(victim);
    await life.open(room.people);
    const meeting = new CopiesMeeting(room, this.#histories, life, wiped);
    if (!(await meeting.judge()) || room.chance(0.6)) return;
    // Reopen all tabs and check again, because a replica that was closed until now could bring a resolved fork back.
    await life.work(room.people, 0);
    life.close(room.people);
    await life.open(room.people);
    await meeting.judge();
  }

  #backUp(owner: DayPerson): Backup {
    const { room } = this;
    const { role, members } = room.pick(owner.visits.slice(0, 1)).cluster.status;
    const isSole = role === 'leader' && members.filter(({ kind }) => kind === 'voter').length === 1;
    this.#life.close(room.pick([[], [owner], room.people]));
    const held = this.#histories.held.get(owner) ?? [];
    return { profile: owner.browser.backUp(), held, role: isSole ? 'sole voter' : role };
  }

  async #goOn(): Promise<void> {
    const { room } = this;
    this.#life.close(room.people.filter(() => room.chance(0.3)));
    await this.#life.open(room.people.filter(() => room.chance(0.85)));
    await this.#life.work(room.present, room.pick([0, 1, 3, 20]));
  }

  /** Restores the backup into its owner's browser or a new one. Returns the person whose browser received it. */
  #strike(owner: DayPerson, { profile, held, role }: Backup): DayPerson {
    const { room } = this;
    const fault = room.pick(FAULTS);
    const victim = fault === 'restored' ? owner : room.addPerson(`${owner.name}’s copy `);
    this.#life.close(room.chance(0.5) ? room.people : [victim]);
    this.room.referee.hasRestoredDisk = true;
    victim.browser.restore(profile);
    this.#histories.held.set(victim, held);
    const hasSnapshot = [...profile.disks.values()].some(({ snapshot }) => snapshot !== null);
    this.faults.set(`${fault} ${role}`, 1);
    room.referee.note('fault', `${fault} ${role}: ${victim.name}`);
    room.referee.note(hasSnapshot ? 'with a snapshot' : 'without a snapshot');
    room.referee.note(room.present.length > 0 ? 'others open' : 'others closed');
    return victim;
  }

  /** Both sides may keep working before they reconnect. Some people may be on the victim's side. */
  async #liveApart(victim: DayPerson): Promise<void> {
    const { room } = this;
    const life = this.#life;
    if (room.chance(0.2)) return;
    const near = room.people.filter(
      (person) => person === victim || (person.visits.length === 0 && room.chance(0.6)),
    );
    const far = room.people.filter((person) => !near.includes(person));
    for (const { browser } of near) for (const other of far) browser.blocked.add(other.browser);
    await life.open(room.chance(0.5) ? near : room.people);
    await Promise.all([near, far].map((side) => life.work(side, room.pick([0, 1, 2, 20]))));
    life.close(room.people.filter(() => room.chance(0.3)));
    for (const { browser } of near) browser.blocked.clear();
  }
}
