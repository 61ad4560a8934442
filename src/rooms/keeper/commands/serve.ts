import { sleep, type Clock } from '../../../shared/base/clock.ts';
import { messageOf } from '../../../core/common/error-text.ts';
import { shellOption } from '../../../shared/text/shell.mjs';
import type { HealthReport, Keeper } from './keeper.ts';
import { runTask, type RoomTask, type TaskResult } from './room-tasks.ts';
import { finishTask } from './task-steps.ts';

/** A request from another command to the running keeper. `links` is that command's `--links` path, if any. */
export type KeeperRequest = { readonly kind: 'health' } | (RoomTask & { readonly links: string | null });

export type TaskAnswer = { readonly result: TaskResult } | { readonly error: string };
/** A running keeper's response. */
export type KeeperAnswer = HealthReport[] | TaskAnswer;

/** The links file is polled, because file watchers miss changes to a mounted file. */
const POLL_MS = 1000;
/** The retry interval for unfinished commands, such as one that failed because the app's site was down. */
const RETRY_MS = 600_000;

/** Keeps the rooms of the file open, until the keeper stops. `tell` prints a line about a room. */
export async function serve(
  keeper: Keeper,
  clock: Pick<Clock, 'now' | 'after'>,
  tell: (room: string, message: string) => void,
): Promise<void> {
  const { file, journal } = keeper.deps;
  const read = (): Promise<string | null> => file.text().catch(() => null);
  const resume = async (id: string): Promise<void> => {
    const left = await keeper.exclusively(id, () => finishTask(keeper, id)).catch(messageOf);
    if (!keeper.isStopped) tell(id, left ?? 'Recovered from an interrupted command.');
    await keeper.sync();
  };
  let synced = await read();
  let seen = synced;
  let resumeAt = clock.now();
  while (!keeper.isStopped) {
    const text = await read();
    // An editor may truncate the file before writing it, so a change counts only once two polls agree.
    const hasChanged = text === seen && text !== synced;
    const isDue = clock.now() >= resumeAt;
    if (isDue) {
      resumeAt = clock.now() + RETRY_MS;
      for (const id of await journal.rooms()) if (!keeper.hasTask(id)) void resume(id);
    }
    if (hasChanged || (isDue && text === synced)) {
      synced = text;
      await keeper.sync();
    }
    seen = text;
    await sleep(clock, POLL_MS);
  }
}

/** Answers the request of another command. It never rejects. */
export async function answer(
  keeper: Keeper,
  text: string,
  onResult: (result: TaskResult) => void,
): Promise<KeeperAnswer> {
  try {
    const request = JSON.parse(text) as KeeperRequest;
    if (request.kind === 'health') return await keeper.health();
    const { path } = keeper.deps.file;
    if (request.links !== null && request.links !== path)
      throw new Error(`This profile’s keeper is running with ${shellOption('--links', path)}.`);
    const result = await runTask(keeper, request).finally(() => keeper.sync());
    onResult(result);
    return { result };
  } catch (error) {
    return { error: messageOf(error) };
  }
}

/**
 * Whether all rooms are ready. Rooms that are still waiting for their first copy of the data are ignored, unless there
 * are no others.
 *
 * A new room whose host is away must not force restarts of a keeper that serves other rooms.
 */
export function isHealthy(reports: readonly HealthReport[]): boolean {
  const others = reports.filter(({ awaitsHost }) => awaitsHost !== true);
  return (others.length > 0 ? others : reports).every(({ state }) => state === 'ready');
}
