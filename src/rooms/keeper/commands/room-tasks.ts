import { createHash, randomBytes } from 'node:crypto';
import { sleep } from '../../../shared/base/clock.ts';
import type { Keeper } from './keeper.ts';
import { keptRoomsOf, readBackupFile, type BackupFile } from './backup-file.ts';
import type { KeptRoom } from '../kept-room.ts';
import { parseLink, refusalOf, roomIdOf, withSecret, type RoomLink } from '../links.ts';
import { causeOf, withoutSecrets } from '../room-state.ts';
import type { RoomPage } from '../room-page.ts';
import {
  finishTask,
  CREATING,
  linkOf,
  NOT_RELEASED,
  obstacleToLeaving,
  takeLeaveStep,
  withLendingPage,
} from './task-steps.ts';

/** A command that changes one room. All paths are absolute. */
export type RoomTask =
  | { readonly kind: 'add'; readonly link: string }
  | { readonly kind: 'backup-now' | 'release' | 'forget'; readonly room: string }
  | {
      readonly kind: 'restore';
      readonly file: string;
      /** The room id from `--room`, or else from the file name. If null, it is taken from the file's content. */
      readonly room: string | null;
      readonly site: string | null;
    };

export interface TaskResult {
  readonly room: string;
  readonly state: 'added' | 'backed-up' | 'released' | 'forgotten' | 'restored';
  readonly message: string;
}

const POLL_MS = 100;
const UNFINISHED = 'The command is unfinished, and the keeper will retry it.';
const MAY_BE_STALE = 'The room could not confirm that its backup has the latest writes.';
const NO_BACKUP = '--restore: the file is corrupt or is not a backup.';
const UNKNOWN_ROOM =
  '--restore: the file does not identify its room. Add --room ID to replace an existing room, or add --site with the app’s URL.';

/** Runs a command, whether or not the keeper has its rooms open. The caller must call `keeper.sync` afterwards. */
export async function runTask(keeper: Keeper, task: RoomTask): Promise<TaskResult> {
  if (task.kind === 'add') return addRoom(keeper, task.link);
  if (task.kind === 'restore') return restoreRoom(keeper, task);
  // Skip `afterEarlierTask`, so that a stuck `--release` cannot block `--forget`.
  if (task.kind === 'forget') return keeper.exclusively(task.room, () => forgetRoom(keeper, task.room));
  const operation = task.kind === 'release' ? releaseRoom : backUpRoom;
  return afterEarlierTask(keeper, task.room, () => operation(keeper, task.room));
}

/** Finishes any interrupted command first. A replica that cannot be deleted yet does not block the new command. */
function afterEarlierTask<T>(keeper: Keeper, id: string, task: () => Promise<T>): Promise<T> {
  return keeper.exclusively(id, async () => {
    const hasLeftover = (await finishTask(keeper, id)) !== null;
    return task().catch(async (error: unknown) => {
      // Tell the owner if the command will still take effect despite this error.
      const step = (await keeper.deps.journal.read(id))?.step;
      if (step === 'leave' || step === 'unlist' || (step === 'erase' && !hasLeftover))
        throw new Error(`${causeOf(error)} ${UNFINISHED}`, { cause: error });
      throw error;
    });
  });
}

async function addRoom(keeper: Keeper, text: string): Promise<TaskResult> {
  const { file, limits } = keeper.deps;
  if (text.trim() === '') throw new Error('Standard input has no link.');
  if (/\s/.test(text.trim())) throw new Error('Standard input has more than one link, or other text.');
  const link = parseLink(text.trim(), 0);
  if ('problem' in link) throw new Error(link.problem);
  const { id, url } = link;
  await keeper.expectWritableFile();
  let message = `Room ${id} was already added.`;
  await afterEarlierTask(keeper, id, () =>
    file.add(url, (lines) => {
      const others = lines.filter((line) => 'id' in line);
      if (others.some((other) => other.id === id)) return false;
      const refusal = refusalOf(link, others.length, limits);
      if (refusal !== null) throw new Error(refusal);
      message = `Room ${id} was added. Keep it open in a tab until it is ready.`;
      return true;
    }),
  );
  return { room: id, state: 'added', message };
}

async function backUpRoom(keeper: Keeper, id: string): Promise<TaskResult> {
  const link = await expectLink(keeper, id);
  const room = await openedRoom(keeper, link);
  const { file, isLinearizable } = await room.backUp('manual').catch((error: unknown) => {
    throw new Error(`Room ${id} was not backed up. ${withoutSecrets(causeOf(error), link.secret)}`, {
      cause: error,
    });
  });
  const saved = `Room ${id} was backed up to ${file}`;
  return { room: id, state: 'backed-up', message: isLinearizable ? saved : `${MAY_BE_STALE} ${saved}` };
}

/** Gives a room back to its other members. */
async function releaseRoom(keeper: Keeper, id: string): Promise<TaskResult> {
  const link = await expectLink(keeper, id);
  await keeper.expectWritableFile();
  // Refuse at once if the serving page already shows an obstacle.
  const diagnosis = keeper.roomOf(id)?.diagnosis ?? null;
  const obstacle = diagnosis && obstacleToLeaving(diagnosis);
  if (obstacle !== null) throw new Error(`${NOT_RELEASED} ${obstacle}`);
  await takeLeaveStep(keeper, link).catch(async (error: unknown) => {
    // Ignore the error if the keeper has started leaving. `finishTask` then retries, which shows whether it has left.
    const step = (await keeper.deps.journal.read(id))?.step;
    if (step === 'leave' || step === 'unlist') return;
    const cause = causeOf(error);
    throw cause.startsWith(NOT_RELEASED) ? error : new Error(`${NOT_RELEASED} ${cause}`, { cause: error });
  });
  const left = await finishTask(keeper, id);
  return {
    room: id,
    state: 'released',
    message: withLeftover(`Room ${id} was released to its members.`, left),
  };
}

/** Deletes a room, including anything left over after it was released or restored. */
async function forgetRoom(keeper: Keeper, id: string): Promise<TaskResult> {
  const { file, journal } = keeper.deps;
  const earlier = await journal.read(id);
  if (earlier?.step !== 'leave') await finishTask(keeper, id);
  const pending = await journal.read(id);
  const link = (await file.find(id)) ?? (await file.noteOf(id))?.link ?? null;
  const url = link?.url ?? pending?.url ?? null;
  const isKnown = url !== null || earlier !== null || (await keeper.deps.backupsOf(id).newest()) !== null;
  if (!isKnown) throw await noSuchRoom(keeper, id);
  const former = await file.predecessorsOf(id);
  await keeper.expectWritableFile();
  await journal.write(id, { step: 'unlist', url, note: null });
  const left = await finishTask(keeper, id);
  if (left !== null) throw new Error(withLeftover(`The link and backups of room ${id} were deleted.`, left));
  const also =
    former.length === 0
      ? ''
      : ` The backups of the rooms that it replaced were also deleted: ${former.join(', ')}.`;
  return { room: id, state: 'forgotten', message: `Room ${id} and its backups were deleted.${also}` };
}

/**
 * Creates a room from a backup. Nobody can use the room until its link is in the links file, so undoing an unfinished
 * restore loses no writes.
 */
async function restoreRoom(
  keeper: Keeper,
  task: Extract<RoomTask, { kind: 'restore' }>,
): Promise<TaskResult> {
  const { file, journal } = keeper.deps;
  const backup = await readBackupFile(task.file);
  const named = task.room ?? backup.roomId;
  // Without a room id, use the backup's hash as one, so that a second restore of the same file is still detected.
  const id = named ?? createHash('sha256').update(backup.bytes).digest('hex').slice(0, 8);
  return afterEarlierTask(keeper, id, async () => {
    const former = await file.find(id);
    if (former === null) await expectNotRestored(keeper, id);
    await expectNoFork(keeper, backup, id);
    if (named === null && task.site === null)
      throw new Error(backup.records.length === 0 ? NO_BACKUP : UNKNOWN_ROOM);
    if (former !== null && task.room === null && !backup.hasInvitations)
      throw new Error(
        `The file is a rollback or an export of room ${id} without invitations, so the guests’ links would stop working. To replace the room anyway, add --room ${id}.`,
      );
    const link = former ?? (await linkAtSite(keeper, id, task.site));
    await keeper.expectWritableFile();
    let unsaved: string | null = null;
    let hasPage = false;
    const found = async (page: RoomPage): Promise<string> => {
      hasPage = true;
      // If the page fails to list its rooms, the restore continues, but this step is not in the journal.
      const stored = await page.storedRooms().catch(() => null);
      if (stored !== null) await journal.write(id, { step: 'found', url: link.url, stored });
      const secret = (await page.restore(backup.bytes)).slice('#c='.length);
      const hasReplica =
        former !== null && (stored?.includes(former.secret) !== false || hasData(keeper, id));
      const problem = hasReplica ? await saveNewerData(keeper, former) : null;
      if (problem !== null)
        unsaved = `The old replica stays in the profile until you run --forget ${id}. ${problem}`;
      const retirement = {
        note: `Room ${id} was restored as ${roomIdOf(secret)}`,
        successor: withSecret(link, secret),
      };
      const url = hasReplica && problem === null ? former.url : null;
      await journal.write(id, { step: 'unlist', url, ...retirement });
      return roomIdOf(secret);
    };
    const room = await keeper
      .exclusively(CREATING, () => withLendingPage(keeper, link, found))
      .catch(async (error: unknown) => {
        // The journal write may have taken effect despite the error. If so, the restore must no longer be undone.
        if ((await journal.read(id))?.step === 'unlist') throw error;
        keeper.setReplaced(id, false);
        await finishTask(keeper, id);
        if (hasPage || former !== null) throw error;
        const { origin, pathname } = new URL(link.url);
        throw new Error(
          `--site: ${origin}${pathname} opened no room, so nothing was restored. ${causeOf(error)}`,
          { cause: error },
        );
      });
    const subject = named === null ? 'The backup' : `Room ${id}`;
    const restored = `${subject} was restored as ${room}. Its new member link is in ${file.path}.`;
    const message = withLeftover(restored, unsaved);
    return { room, state: 'restored', message: withLeftover(message, await finishTask(keeper, id)) };
  });
}

async function expectNotRestored(keeper: Keeper, id: string): Promise<void> {
  const note = await keeper.deps.file.noteOf(id);
  if (note?.isRestored === true)
    throw await noSuchRoom(keeper, id, ' To replace a later room with this backup, specify it with --room.');
}

/** Throws if the backup belongs to a kept room other than the one that it replaces. */
async function expectNoFork(keeper: Keeper, backup: BackupFile, replaced: string): Promise<void> {
  const rooms = await keptRoomsOf(backup, keeper.deps);
  const [room] = rooms;
  if (room === undefined || rooms.includes(replaced)) return;
  throw new Error(
    `The file is a backup of the existing room ${room}. Restoring it as a second room would create a fork. To replace that room, use --room ${room}.`,
  );
}

/**
 * Whether the open room has data. This also covers a room that has moved to a successor, whose original secret the
 * browser no longer lists.
 */
function hasData(keeper: Keeper, id: string): boolean {
  return (keeper.roomOf(id)?.diagnosis?.node?.appliedIndex ?? 0) > 0;
}

/**
 * Backs up the replica that a restore replaces, which may be newer than every backup. Returns why it must not be
 * deleted, or null. A failure does not stop the restore, because the replica may be corrupt.
 *
 * The old room keeps serving until its link is replaced. Its writes after this backup are not saved.
 */
async function saveNewerData(keeper: Keeper, link: RoomLink): Promise<string | null> {
  if (keeper.roomOf(link.id) === null) keeper.open(link, true);
  keeper.setReplaced(link.id, true);
  const room = await openedRoom(keeper, link);
  return room.backUp().then(
    // After a `copied-browser` fork, a closed replica may have writes that the backup of the open one lacks.
    ({ isLinearizable }) =>
      isLinearizable && room.diagnosis?.fork?.kind !== 'copied-browser' ? null : MAY_BE_STALE,
    (error: unknown) => `It could not be backed up: ${withoutSecrets(causeOf(error), link.secret)}`,
  );
}

/** Returns a link to a nonexistent room at `site`. Its only purpose is to make the page call `openCluster`. */
async function linkAtSite(keeper: Keeper, id: string, site: string | null): Promise<RoomLink> {
  const { file, limits } = keeper.deps;
  if (site === null)
    throw await noSuchRoom(keeper, id, ' To restore it without its link, add --site with the app’s URL.');
  const link = linkOf(new URL(`#c=${randomBytes(16).toString('base64url')}`, site).href);
  const refusal = refusalOf(link, (await file.rooms()).length, limits);
  if (refusal !== null) throw new Error(refusal);
  return link;
}

/** Opens the room if the keeper is stopped, and waits until it is ready or has a lasting problem. */
async function openedRoom(keeper: Keeper, link: RoomLink): Promise<KeptRoom> {
  const room = keeper.roomOf(link.id) ?? keeper.open(link, true);
  const { clock, timeoutMs } = keeper.deps.depsOf(link);
  const deadline = clock.now() + timeoutMs;
  while (!isSettled(room) && clock.now() < deadline && !keeper.isStopped) await sleep(clock, POLL_MS);
  return room;
}

function isSettled({ diagnosis }: KeptRoom): boolean {
  if (diagnosis === null || diagnosis.phase === 'starting') return false;
  return diagnosis.phase === 'ready' || (diagnosis.message !== null && diagnosis.advice !== 'wait');
}

async function expectLink(keeper: Keeper, id: string): Promise<RoomLink> {
  return (await keeper.deps.file.find(id)) ?? Promise.reject(await noSuchRoom(keeper, id));
}

async function noSuchRoom({ deps: { file } }: Keeper, id: string, advice = ''): Promise<Error> {
  const note = await file.noteOf(id);
  const known = (await file.rooms()).map((link) => `${link.id} (line ${link.line})`);
  const detail = note === null ? `The file has ${known.join(', ') || 'none'}.` : `${note.text}.`;
  return new Error(`${file.path} has no room ${id}. ${detail}${advice}`);
}

function withLeftover(message: string, cause: string | null): string {
  return cause === null ? message : `${message} ${cause}`;
}
