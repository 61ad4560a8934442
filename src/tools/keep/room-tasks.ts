import type { Diagnosis } from '../../cluster/index.ts';
import type { KeptRoomDeps } from './kept-room.ts';
import { retireLink, roomIdOf } from './links.ts';
import type { RoomPage } from './room-page.ts';
import { causeOf, stateOf, withoutSecrets } from './room-state.ts';
import { pollPage } from './poll-page.ts';

// Each task ends by taking the room's line out of the file of links. The same command then finds no such room.

/**
 * Founds a room from a backup, and returns its id. Nobody can use it before its link is in the file, so an interrupted
 * restore can be repeated.
 */
export function restoreRoom(deps: KeptRoomDeps, linksFile: string, backup: Buffer): Promise<string> {
  const { link } = deps;
  return withPage(deps, async (page) => {
    await page.load(link, 'restore');
    for await (const { kind } of pollPage(page, deps)) if (kind === 'opening') break;
    const secret = (await page.restore(backup)).slice('#c='.length);
    const id = roomIdOf(secret);
    // A mail program may have escaped characters of the secret.
    const successor = link.url.includes(link.secret)
      ? link.url.replaceAll(link.secret, secret)
      : new URL(`#c=${secret}`, link.url).href;
    await retireLink(linksFile, link.id, `Room ${link.id} was restored as ${id}`, successor);
    return id;
  });
}

/** Gives a room back to its other members. */
export function releaseRoom(deps: KeptRoomDeps, linksFile: string): Promise<void> {
  const { link, clock, timeoutMs, backups } = deps;
  return withPage(deps, async (page) => {
    await page.load(link, 'keep');
    const deadline = clock.now() + timeoutMs;
    for await (const sight of pollPage(page, deps)) {
      if (sight.kind !== 'open') continue;
      const obstacle = obstacleToLeaving(sight.diagnosis);
      if (obstacle === null) break;
      if (clock.now() >= deadline) throw new Error(`The room was not released. ${obstacle}`);
    }
    await backups.add(await page.export());
    await page.leave();
    await retireLink(linksFile, link.id, `Room ${link.id} was released`);
  });
}

function obstacleToLeaving(diagnosis: Diagnosis): string | null {
  if (diagnosis.phase !== 'ready') return stateOf(diagnosis).message ?? 'It is not ready.';
  const hasHeir = diagnosis.links.some(
    ({ name, state, channel }) => name !== null && state === 'connected' && channel !== 'local',
  );
  return hasHeir ? null : 'No other member has it open.';
}

async function withPage<T>(deps: KeptRoomDeps, task: (page: RoomPage) => Promise<T>): Promise<T> {
  const page = await deps.newPage();
  try {
    return await task(page);
  } catch (error) {
    throw new Error(withoutSecrets(causeOf(error), deps.link.secret), { cause: error });
  } finally {
    await page.close();
  }
}
