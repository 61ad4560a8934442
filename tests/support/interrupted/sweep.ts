import { expect } from 'vitest';
import { interruptEveryStep, type Attempt, type Interruptions } from '../interrupt.ts';
import { FAULTS, type Fault } from './faults.ts';
import { expectReachable, expectRecovery, localKeysOf } from './invariants.ts';
import { OPERATIONS, type Operation, type OperationName, type Outcome } from './operations.ts';
import { Scene } from './scene.ts';

const OPERATION_MS = 40_000;
/** The steps that follow the call for this long belong to the operation. */
const AFTERMATH_MS = 1500;

export interface Sweep {
  readonly operation: OperationName;
  readonly tabs: 1 | 2;
  readonly fault: Fault;
}

/** Injects a fault at each storage step of an operation in simulated tabs. */
export function sweep({ operation, tabs, fault }: Sweep): Promise<Interruptions> {
  return interruptEveryStep([fault], async (attempt) => {
    const scene = new Scene(tabs === 2);
    const { time } = scene.tabs;
    const chosen: Operation = OPERATIONS[operation];
    await time.run(chosen.prepare(scene));
    await time.run(interrupt(scene, chosen, fault, attempt));
    // A user still has the link of a room that the catalog had no space for.
    const links = scene.steps.isFull ? scene.ownRooms.map(({ invitation }) => invitation) : [];
    await expectReachable(scene.browser.backUp(), scene.owed, links);
    scene.steps.isFull = false;
    scene.browser.storage.quotaBytes = Infinity;
    if (!chosen.endsRoom && attempt.fault !== 'the loss of the other browsers')
      await time.run(expectRecovery(scene, chosen), 600_000);
  });
}

async function interrupt(
  scene: Scene,
  operation: Operation,
  fault: Fault,
  attempt: Attempt<Fault>,
): Promise<void> {
  const { tabs, steps, tab } = scene;
  // The majority returns while a step is slow, which may be a read. The other faults matter only before a change.
  const skipped = fault === 'the return of the majority' ? 'sync' : 'read';
  let injecting: Promise<void> | undefined;
  steps.onStep = ({ name, kind }) => {
    if (kind === skipped || attempt.step(name) === null) return undefined;
    injecting = FAULTS[fault](scene);
    return injecting;
  };
  // A call may wait for the majority without touching the storage.
  void steps.onStep({ name: 'begin the call', kind: 'read' });
  const { page } = tab;
  const outcome = await new Promise<Outcome>((resolve) => {
    page.onEnd(() => resolve('unfinished'));
    tabs.time.after(OPERATION_MS, () => resolve('unfinished'));
    operation.perform(scene).then(
      () => resolve('resolved'),
      () => resolve('rejected'),
    );
  });
  await tabs.sleep(AFTERMATH_MS);
  steps.onStep = () => undefined;
  await injecting;
  await tabs.sleep(AFTERMATH_MS);
  if (!page.isAlive) scene.rooms.delete(tab);
  if (attempt.fault === null) expect(outcome).toBe(operation.usualOutcome ?? 'resolved');
  for (const room of scene.ownRooms)
    if (room.status.phase === 'ready' && room.status.message === null)
      for (const key of await localKeysOf(room)) scene.owed.add(key);
  await operation.judge?.(scene, outcome);
}
