import { sleep, type Clock } from '../../shared/base/clock.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { HealthReport, Keeper } from './keeper.ts';
import { runTask, type RoomTask, type TaskResult } from './room-tasks.ts';
import { finishTask } from './task-steps.ts';

/** What a command sends to the keeper that holds the profile. `links` is the file that the command has named. */
export type KeeperRequest = { readonly kind: 'health' } | (RoomTask & { readonly links: string | null });

/** Release 0.5.0 answers every request with its reports. */
export type KeeperAnswer = HealthReport[] | { readonly result: TaskResult } | { readonly error: string };

/** The links file is polled, because file watchers miss changes to a mounted file. */
const POLL_MS = 1000;
/** An unfinished command is tried again this often. Its site may be down. */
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
    const request = JSON.parse(text || '{"kind":"health"}') as KeeperRequest;
    if (request.kind === 'health') return await keeper.health();
    const { path } = keeper.deps.file;
    if (request.links !== null && request.links !== path)
      throw new Error(`This profile’s keeper is running with --links ${path}.`);
    const result = await runTask(keeper, request).finally(() => keeper.sync());
    onResult(result);
    return { result };
  } catch (error) {
    return { error: messageOf(error) };
  }
}

/** Ignores rooms that are still waiting for their first host, unless there is nothing else to report. */
export function isHealthy(reports: readonly HealthReport[]): boolean {
  const others = reports.filter(({ awaitsHost }) => awaitsHost !== true);
  return (others.length > 0 ? others : reports).every(({ state }) => state === 'ready');
}
