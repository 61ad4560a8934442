import type { Diagnosis } from '../../library/index.ts';
import type { Keeper } from './keeper.ts';
import { MAX_LEAVES } from '../kept-room.ts';
import { parseLink, roomIdOf, roomsIn, type RoomLink } from '../links.ts';
import { pollPage } from '../poll-page.ts';
import { BULK_FACTOR, type RoomPage } from '../room-page.ts';
import { causeOf, hasNoReplica, isProfileEmpty, stateOf, withoutSecrets } from '../room-state.ts';

// The steps of the commands that change a room. `TaskJournal` records the next step, so that an interrupted command can
// resume.

/**
 * The `Keeper.exclusively` key that lets only one restore create a room at a time, so that undoing a restore cannot
 * delete another's room.
 */
export const CREATING = 'founding';
export const NOT_RELEASED = 'The room was not released.';

/**
 * Runs the room's remaining steps. Throws if the command has to be undone, or cannot continue now. If only the deletion
 * of a copy fails, it resolves with a sentence about that, and a later call tries again.
 */
export async function finishTask(keeper: Keeper, id: string): Promise<string | null> {
  const { journal, file } = keeper.deps;
  let leftover: string | null = null;
  for (let task = await journal.read(id); task !== null; task = await journal.read(id)) {
    if (task.step === 'leave') await takeLeaveStep(keeper, linkOf(task.url));
    else if (task.step === 'unlist') {
      await keeper.close(id);
      if (task.note === null) {
        // Delete the oldest predecessor first, because each room is found through the links file's comment about its
        // successor.
        for (const room of await file.predecessorsOf(id))
          leftover = (await forgetPredecessor(keeper, room)) ?? leftover;
        await keeper.deps.backupsOf(id).deleteAll();
      }
      await file.retire(id, task);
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
  return leftover;
}

/** Deletes a room that a restore replaced, including its replica, which the restore keeps if it cannot back it up. */
function forgetPredecessor(keeper: Keeper, id: string): Promise<string | null> {
  const { journal, file } = keeper.deps;
  return keeper.exclusively(id, async () => {
    const url = (await file.noteOf(id))?.link?.url ?? (await journal.read(id))?.url ?? null;
    await journal.write(id, { step: 'unlist', url, note: null });
    return finishTask(keeper, id);
  });
}

/**
 * Hands the keeper's votes to the other members, and records the next step in the journal. If the release is refused,
 * the journal entry is cleared instead.
 *
 * Only the library knows whether the room still needs a replica, because the other members may leave at any moment. So
 * the keeper leaves with each of its replicas, until the library has deleted them all.
 *
 * A page that serves the room continues until a second page has joined the room and can take over. Otherwise a broken
 * deploy would leave the votes with a keeper that cannot open the room. The serving page leaves first, and then the
 * second page, whose room the app never gets and so cannot reopen.
 */
export async function takeLeaveStep(keeper: Keeper, link: RoomLink): Promise<void> {
  const { id, url } = link;
  const serving = keeper.roomOf(id)?.diagnosis ?? null;
  if (serving === null || hasNoReplica(serving)) await keeper.close(id);
  for (let leaves = 0; leaves < MAX_LEAVES; leaves += 1)
    if (await withPage(keeper, link, (page) => leaveOnce(keeper, link, page)))
      return keeper.deps.journal.write(id, { step: 'unlist', url, note: `Room ${id} was released` });
  return refuseRelease(keeper, id, 'The profile still has a replica. Run the command again.');
}

/** Removes one of the keeper's replicas from the room. Returns true if the profile has none left. */
async function leaveOnce(keeper: Keeper, link: RoomLink, page: RoomPage): Promise<boolean> {
  const { journal } = keeper.deps;
  const { id, url } = link;
  const deps = keeper.deps.depsOf(link);
  const serving = keeper.roomOf(id);
  const hasBegun = (await journal.read(id))?.step === 'leave';
  await page.load(link, 'leave');
  const loadedAt = deps.clock.now();
  for await (const state of pollPage(page, deps)) {
    if (state.kind !== 'open') continue;
    const obstacle = obstacleToLeaving(state.diagnosis, serving?.diagnosis?.links);
    if (obstacle === null) break;
    // Alongside the serving page, this page may have to copy all of the room's data first.
    const isCopying = serving !== null && state.diagnosis.phase === 'joining';
    if (deps.clock.now() - loadedAt < (isCopying ? BULK_FACTOR : 1) * deps.timeoutMs) continue;
    return (hasBegun && isProfileEmpty(state.diagnosis)) || refuseRelease(keeper, id, obstacle);
  }
  const save = async (): Promise<void> => {
    const backups = keeper.deps.backupsOf(id);
    await backups.add(await page.export());
    // Save the rollbacks first, because leaving deletes them from the browser.
    await page.withRollbacks((rollbacks) => backups.addRollbacks(rollbacks));
  };
  await (serving?.inTurn(save) ?? save());
  await journal.write(id, { step: 'leave', url });
  // The serving page removes its own replica, so that the release usually needs no further page from the site.
  await keeper.close(id, 'leave');
  return page.leave().catch((error: unknown) => {
    if (hasBegun) return refuseRelease(keeper, id, causeOf(error));
    throw error;
  });
}

async function refuseRelease(keeper: Keeper, id: string, obstacle: string): Promise<never> {
  if (!keeper.isStopped) await keeper.deps.journal.write(id, null);
  throw new Error(`${NOT_RELEASED} ${obstacle}`);
}

/** `servingLinks` are the links of the page that serves the room. In a large room, only voters link to every member. */
export function obstacleToLeaving(
  diagnosis: Diagnosis,
  servingLinks: Diagnosis['links'] = [],
): string | null {
  if (diagnosis.phase !== 'ready') return stateOf(diagnosis).message ?? 'It is not ready.';
  const hasHeir = [...diagnosis.links, ...servingLinks].some(
    ({ name, state, channel }) => name !== null && state === 'connected' && channel !== 'local',
  );
  return hasHeir ? null : 'No other member has it open.';
}

/**
 * Deletes the link's room from the browser. If `stored` is given, it undoes a restore instead, by deleting every room
 * that is neither in `stored` nor in the links file.
 */
async function erase(keeper: Keeper, link: RoomLink, stored: readonly string[] | null): Promise<void> {
  const { file, journal } = keeper.deps;
  if (stored === null) {
    // Keep the room if the owner has added it to the links file again.
    const isListed = (await file.find(link.id)) !== null;
    return isListed ? undefined : withLendingPage(keeper, link, (page) => page.erase(link.secret));
  }
  const undo = async (page: RoomPage): Promise<void> => {
    // Keep the rooms that other restores are about to add to the links file.
    const steps = await Promise.all((await journal.rooms()).map((id) => journal.read(id)));
    const successors = steps.flatMap((task) => (task?.step === 'unlist' ? (task.successor ?? []) : []));
    const listed = roomsIn([...successors, await file.text()].join('\n'));
    const current = await page.storedRooms();
    // Delete nothing if a listed room has moved to a successor, whose new secret cannot be told from the restored
    // room's.
    if ((await file.rooms()).some(({ secret }) => stored.includes(secret) && !current.includes(secret)))
      return;
    for (const secret of current)
      if (!stored.includes(secret) && !listed.includes(roomIdOf(secret))) await page.erase(secret);
  };
  return keeper.exclusively(CREATING, () => withLendingPage(keeper, link, undo));
}

/** Runs `task` in a page that opens no room, and only provides the app's options. */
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
