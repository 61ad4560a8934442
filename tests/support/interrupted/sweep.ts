import { expect } from 'vitest';
import { interruptEveryStep, type Attempt, type Interruptions } from '../interrupt.ts';
import { FAULTS, stepKindsOf, type Fault } from './faults.ts';
import { expectAdviceToWork } from './advice.ts';
import { expectReachable } from './reachable.ts';
import { expectAllOrError, readKeys } from './local-data.ts';
import { expectSoundReloads } from './reloads.ts';
import { expectSignedOut } from './sign-out.ts';
import { OPERATIONS, type Operation, type OperationName, type Outcome } from './operations.ts';
import { Scene } from './scene.ts';

const OPERATION_MS = 40_000;
/** The steps that follow the call for this long belong to the operation. */
const AFTERMATH_MS = 1500;

export interface Sweep {
  readonly operation: OperationName;
  readonly tabs: 1 | 2;
  readonly fault: Fault;
  /** The browser has written nothing before the operation. */
  readonly onlyReads?: boolean;
  /** Stops once the stored data is checked. That saves time with a mutant that loses a write. */
  readonly skipsReloads?: boolean;
}

/** Injects a fault at each storage step of an operation in simulated tabs. */
export function sweep({ operation, tabs, fault, onlyReads, skipsReloads }: Sweep): Promise<Interruptions> {
  return interruptEveryStep([fault], async (attempt) => {
    const scene = new Scene(tabs === 2, onlyReads);
    const { time } = scene.tabs;
    const chosen: Operation = OPERATIONS[operation];
    await time.run(chosen.prepare(scene));
    const outcome = await time.run(interrupt(scene, chosen, fault, attempt));
    if (scene.signingOut !== null) return time.run(judgeSignOut(scene));
    await time.run(judgeOutcome(scene, chosen, outcome));
    const isDamaged = scene.steps.damaged.size > 0;
    // A user still has the link of a room that the catalog had no space for.
    const links = scene.steps.isFull ? scene.ownRooms.map(({ invitation }) => invitation) : [];
    if (!isDamaged) await expectReachable(scene.browser.backUp(), scene.owed, links);
    if (skipsReloads === true) return;
    await time.run(expectOpenTabsToShowAll(scene));
    await expectSoundReloads(scene);
    if (chosen.endsRoom) return;
    scene.steps.isFull = false;
    scene.browser.storage.quotaBytes = Infinity;
    const lacksVoter = chosen.host === 'missing' || attempt.fault === 'the loss of the other browsers';
    await time.run(
      expectAdviceToWork(scene, lacksVoter || isDamaged || chosen.mayLoseMajority === true),
      600_000,
    );
    if (!lacksVoter && !isDamaged) await time.run(chosen.afterRecovery?.(scene) ?? Promise.resolve());
  });
}

async function interrupt(
  scene: Scene,
  operation: Operation,
  fault: Fault,
  attempt: Attempt<Fault>,
): Promise<Outcome> {
  const { tabs, steps, tab } = scene;
  const kinds = stepKindsOf(fault);
  let injecting: Promise<void> | undefined;
  steps.onStep = ({ name, kind }) => {
    if (!kinds.includes(kind) || attempt.step(name) === null) return undefined;
    injecting = FAULTS[fault](scene);
    return injecting;
  };
  // A call may wait for the majority without touching the storage.
  const begin = (): void => void steps.onStep({ name: 'begin the call', kind: 'read' });
  // A sign-out spares a call that begins after it, so that fault follows the start of the call.
  if (fault !== 'a sign-out') begin();
  const { page } = tab;
  const outcome = await new Promise<Outcome>((resolve) => {
    page.onEnd(() => resolve('unfinished'));
    tabs.time.after(OPERATION_MS, () => resolve('unfinished'));
    scene.track(operation.perform(scene)).then(
      () => resolve('resolved'),
      () => resolve('rejected'),
    );
    if (fault === 'a sign-out') begin();
  });
  await tabs.sleep(AFTERMATH_MS);
  steps.onStep = () => undefined;
  await injecting;
  await tabs.sleep(AFTERMATH_MS);
  if (!page.isAlive) scene.rooms.delete(tab);
  if (attempt.fault === null) expect(outcome).toBe(operation.usualOutcome ?? 'resolved');
  return outcome;
}

/** Checks the call's outcome, and records what the tabs have promised their user. */
async function judgeOutcome(scene: Scene, operation: Operation, outcome: Outcome): Promise<void> {
  for (const room of scene.ownRooms)
    if (room.status.phase === 'ready' && room.status.message === null)
      for (const key of (await readKeys(room)) ?? []) scene.owed.add(key);
  await operation.judge?.(scene, outcome);
  for (const tab of scene.ownTabs) {
    const room = scene.rooms.get(tab);
    // A tab that has left its room, or has begun to, is promised none.
    if (operation.endsRoom && (room === undefined || room.status.phase === 'closed'))
      scene.visits.delete(tab);
  }
}

async function expectOpenTabsToShowAll(scene: Scene): Promise<void> {
  for (const tab of scene.ownTabs) {
    const room = scene.rooms.get(tab);
    if (room !== undefined) await expectAllOrError(scene.tabs, room, scene.keysDue(tab, room));
  }
}

/** All tabs have closed, including those that were still opening a room, and nothing is stored. */
async function judgeSignOut(scene: Scene): Promise<void> {
  await scene.signingOut;
  await scene.tabs.sleep(AFTERMATH_MS);
  if (scene.ownRooms.some(({ status }) => status.phase !== 'closed'))
    throw new Error('Signing out leaves a room open.');
  expectSignedOut(scene.browser, scene.links);
}
