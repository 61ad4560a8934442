import { DELETED_JOB, fillRoom, LOADS } from './apps.ts';
import { CONDITIONS, type Condition } from './conditions.ts';
import { Lines } from './lines.ts';
import { Recorder, type Reading } from './measures.ts';
import { Page, type Room, type Run } from './page.ts';
import type { Release } from './release-tab.ts';
import { isOdd, MIXES, ROOMS, type Seat } from './rooms.ts';
import { Stage, type User } from './stage.ts';

/** One situation to compare. */
export interface Cell {
  readonly load: keyof typeof LOADS;
  readonly room: keyof typeof ROOMS;
  readonly mix?: keyof typeof MIXES;
  readonly condition: keyof typeof CONDITIONS;
}

/** How long the apps make calls. */
const WORK_MS = 8000;
const TROUBLE_STARTS_MS = 2000;
/** A user might close the tab this long after the last edit, and would lose the edits that are still pending. */
const PATIENCE_MS = 5000;
/** How long the room may take to answer all calls and show all values, after the apps have stopped. */
const SETTLE_MS = 60_000;
const RUN_LIMIT_MS = 2 * 3_600_000;

/** Plays a cell in the simulator of `release`. In a mixed room, some tabs run `baseline`. */
export async function play(
  cell: Cell,
  seed: number,
  release: Release,
  baseline: Release,
): Promise<Reading[]> {
  const condition: Condition = CONDITIONS[cell.condition];
  const lines = new Lines(release, seed);
  const seats = ROOMS[cell.room].map((seat: Seat, at) => {
    const isOld = cell.mix !== undefined && MIXES[cell.mix](seat, at);
    return { ...seat, release: isOld ? baseline : release };
  });
  const stage = new Stage(lines, release, seats);
  const recorder = new Recorder(troubledRoles(stage, condition));
  const onRejection = (): void => recorder.count({ role: 'any page', name: 'unhandled rejection' });
  const playAll = async (): Promise<void> => {
    await prepare(stage, condition);
    await work(stage, cell, recorder);
    lines.assertUsed();
  };
  process.on('unhandledRejection', onRejection);
  try {
    await lines.network.time.run(playAll(), RUN_LIMIT_MS);
    return recorder.readings();
  } finally {
    for (const { tab } of stage.users) tab.close();
    // Rejections of the closed pages must not count for the next run.
    await new Promise((resolve) => setImmediate(resolve));
    process.off('unhandledRejection', onRejection);
  }
}

function troubledRoles(stage: Stage, condition: Condition): string[] {
  const roles = (condition.troubled?.(stage) ?? stage.oddUsers).map(({ role }) => role);
  const guests = stage.users.filter(({ host }) => host !== undefined && roles.includes(host));
  return [...roles, ...guests.map(({ role }) => role)];
}

async function prepare(stage: Stage, { isOddLate = false, before }: Condition): Promise<void> {
  await stage.gather(stage.users.filter(({ role }) => !(isOddLate && isOdd(role))));
  const creator = stage.memberOf(stage.creator);
  await fillRoom(creator);
  await stage.sleep(3000);
  await before?.(stage);
  await creator.delete(DELETED_JOB);
  await stage.sleep(3000);
}

async function work(stage: Stage, cell: Cell, recorder: Recorder): Promise<void> {
  const { during }: Condition = CONDITIONS[cell.condition];
  const hasGuests = stage.users.some(({ host }) => host !== undefined);
  const run: Run = { recorder, sentAt: new Map(), endsAt: stage.now + WORK_MS, hasGuests };
  const pages: Page[] = [];
  const startApps = (user: User, room: Room): void => {
    if (user.isKeeper === true) return;
    const page = new Page(run, user.role, room, user.release, user.tab);
    pages.push(page);
    page.call('ready', room.ready());
    for (const app of LOADS[cell.load]) app(page);
  };
  stage.onOpen = startApps;
  for (const user of stage.users) if (user.room !== null) startApps(user, user.room);

  const causeTrouble = async (): Promise<void> => {
    await stage.sleep(TROUBLE_STARTS_MS);
    await during?.(stage);
  };
  const losePatience = async (): Promise<void> => {
    await stage.sleep(WORK_MS + PATIENCE_MS);
    for (const page of pages.filter(({ role }) => role === 'writer'))
      for (const { name } of page.pending()) page.count(`${name} is pending 5 s after the last edit`);
  };
  await Promise.all([causeTrouble(), losePatience()]);
  await settle(
    stage,
    run,
    pages.filter(({ isOpen }) => isOpen),
  );
}

async function settle(stage: Stage, run: Run, pages: readonly Page[]): Promise<void> {
  const roles = pages.map(({ role }) => role);
  while (stage.now < run.endsAt + SETTLE_MS && pages.some((page) => page.pending(roles).length > 0))
    await stage.sleep(500);
  // Late messages may still do harm.
  await stage.sleep(2000);
  for (const page of pages) {
    for (const { name, since, from } of page.pending(roles)) {
      page.waited(name, since, from);
      page.count(`${name}: still waiting at the end`, from);
    }
    for (const check of page.atEnd) check();
  }
}
