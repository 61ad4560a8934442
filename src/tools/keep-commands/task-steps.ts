import type { Diagnosis } from '../../cluster/index.ts';
import type { Keeper } from './keeper.ts';
import { parseLink, roomIdOf, roomsIn, type RoomLink } from '../keep/links.ts';
import { pollPage } from '../keep/poll-page.ts';
import type { RoomPage } from '../keep/room-page.ts';
import { causeOf, stateOf, withoutSecrets } from '../keep/room-state.ts';

// The steps of the commands that change a room. `TaskJournal` has the next one, so a killed command can go on.

/** Only one restore founds a room at a time, so that undoing one deletes no room of another. */
export const FOUNDING = 'founding';

/**
 * Takes the room's remaining steps. Throws if the command has to be undone, or cannot go on now. If only the deletion of
 * a copy fails, it resolves with a sentence about that, and a later call tries again.
 */
export async function finishTask(keeper: Keeper, id: string): Promise<string | null> {
  const { journal, file } = keeper.deps;
  for (let task = await journal.read(id); task !== null; task = await journal.read(id)) {
    if (task.step === 'leave') await takeLeaveStep(keeper, linkOf(task.url));
    else if (task.step === 'unlist') {
      await keeper.close(id);
      // Each comment leads to the next older room, so the oldest goes first.
      for (const room of [...(task.note === null ? await file.predecessorsOf(id) : []), id]) {
        if (task.note === null) await keeper.deps.backupsOf(room).deleteAll();
        await file.retire(room, task);
      }
      await journal.write(id, task.url === null ? null : { step: 'erase', url: task.url });
    } else {
      try {
        await erase(keeper, linkOf(task.url), task.step === 'found' ? task.stored : null);
      } catch (error) {
        return `The profile still has a copy, which the keeper will delete as soon as possible: ${causeOf(error)}`;
      }
      await journal.write(id, null);
    }
  }
  return null;
}

/** Hands the votes over. The journal then has the next step, or none if the room stays. */
export async function takeLeaveStep(keeper: Keeper, link: RoomLink): Promise<void> {
  const { journal } = keeper.deps;
  const { id, url } = link;
  const deps = keeper.deps.depsOf(link);
  const hasBegun = (await journal.read(id))?.step === 'leave';
  const refuse = async (obstacle: string): Promise<never> => {
    if (!keeper.isStopped) await journal.write(id, null);
    throw new Error(`The room was not released. ${obstacle}`);
  };
  await keeper.close(id);
  await withPage(keeper, link, async (page) => {
    await page.load(link, 'keep');
    const deadline = deps.clock.now() + deps.timeoutMs;
    for await (const state of pollPage(page, deps)) {
      if (state.kind !== 'open') continue;
      const obstacle = obstacleToLeaving(state.diagnosis);
      if (obstacle === null) break;
      if (deps.clock.now() < deadline) continue;
      // A keeper that has left has no copy.
      return hasBegun && state.diagnosis.name === null ? undefined : refuse(obstacle);
    }
    const backups = keeper.deps.backupsOf(id);
    await backups.add(await page.export());
    // Leaving erases the browser's rollbacks.
    await page.withRollbacks((rollbacks) => backups.addRollbacks(rollbacks));
    await journal.write(id, { step: 'leave', url });
    await page.leave().catch((error: unknown) => {
      if (hasBegun) return refuse(causeOf(error));
      throw error;
    });
  });
  await journal.write(id, { step: 'unlist', url, note: `Room ${id} was released` });
}

export function obstacleToLeaving(diagnosis: Diagnosis): string | null {
  if (diagnosis.phase !== 'ready') return stateOf(diagnosis).message ?? 'It is not ready.';
  const hasHeir = diagnosis.links.some(
    ({ name, state, channel }) => name !== null && state === 'connected' && channel !== 'local',
  );
  return hasHeir ? null : 'No other member has it open.';
}

/** Deletes the link's room. With `stored`, it instead deletes the rooms that are neither among these nor in the file. */
async function erase(keeper: Keeper, link: RoomLink, stored: readonly string[] | null): Promise<void> {
  const { file, journal } = keeper.deps;
  if (stored === null) {
    // The owner may have put the line back meanwhile.
    const isListed = (await file.find(link.id)) !== null;
    return isListed ? undefined : withLendingPage(keeper, link, (page) => page.erase(link.secret));
  }
  const undo = async (page: RoomPage): Promise<void> => {
    // Another restore may be about to list its room.
    const steps = await Promise.all((await journal.rooms()).map((id) => journal.read(id)));
    const successors = steps.flatMap((task) => (task?.step === 'unlist' ? (task.successor ?? []) : []));
    const listed = roomsIn([...successors, await file.text()].join('\n'));
    for (const secret of await page.storedRooms())
      if (!stored.includes(secret) && !listed.includes(roomIdOf(secret))) await page.erase(secret);
  };
  return keeper.exclusively(FOUNDING, () => withLendingPage(keeper, link, undo));
}

/** The page opens no room. It only lends the app's options. */
export function withLendingPage<T>(
  keeper: Keeper,
  link: RoomLink,
  task: (page: RoomPage) => Promise<T>,
): Promise<T> {
  return withPage(keeper, link, async (page) => {
    await page.load(link, 'restore');
    for await (const { kind } of pollPage(page, keeper.deps.depsOf(link))) if (kind === 'opening') break;
    return task(page);
  });
}

async function withPage<T>(keeper: Keeper, link: RoomLink, task: (page: RoomPage) => Promise<T>): Promise<T> {
  const page = await keeper.deps.depsOf(link).newPage();
  try {
    return await task(page);
  } catch (error) {
    throw new Error(withoutSecrets(causeOf(error), link.secret), { cause: error });
  } finally {
    await page.close();
  }
}

export function linkOf(url: string): RoomLink {
  const link = parseLink(url, 0);
  if ('problem' in link) throw new Error(link.problem);
  return link;
}
