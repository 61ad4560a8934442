import type { RoomBackups } from '../backups.ts';
import { KeptRoom, type KeptRoomDeps } from '../kept-room.ts';
import type { LinkFile } from './link-file.ts';
import { applyLimits, parseLinks, type BadLink, type LinkLimits, type RoomLink } from '../links.ts';
import { causeOf, withoutSecrets, type KeptReport, type KeptState } from '../room-state.ts';
import type { TaskJournal } from './task-journal.ts';
import { TrialSlots } from '../trial.ts';

export interface KeeperDeps {
  readonly file: LinkFile;
  readonly limits: LinkLimits;
  readonly journal: TaskJournal;
  backupsOf(id: string): RoomBackups;
  depsOf(link: RoomLink): Omit<KeptRoomDeps, 'backups' | 'onChange' | 'onError'>;
  readonly print: (report: KeptReport) => void;
}

/** The health check's report for one line of the links file. */
export interface HealthReport extends KeptReport {
  /** True if the keeper has never had the room's data, and is waiting for a member that has it. */
  readonly awaitsHost?: true;
}

interface ListedRoom {
  link: RoomLink;
  readonly room: KeptRoom;
  readonly backups: RoomBackups;
  report: KeptReport | null;
}

const REMOVED =
  'The room was closed because it is no longer in the links file. It cannot write without its keeper. Put the line back, then use --release or --forget.';

/** Manages the open rooms of one profile. `sync` reconciles them with the links file. */
export class Keeper {
  /** The open rooms, by id. */
  readonly #rooms = new Map<string, ListedRoom>();
  /** A report for each line of the links file whose room is not open, keyed by line number and message. */
  #problems = new Map<string, KeptReport>();
  /** The last queued task of each busy room, by room id. `sync` neither opens nor closes these rooms. */
  readonly #tasks = new Map<string, Promise<unknown>>();
  /** All rooms share one limit on simultaneous trials, because they share one browser. */
  readonly #slots = new TrialSlots();
  #syncing: Promise<void> = Promise.resolve();
  #isStopped = false;

  constructor(readonly deps: KeeperDeps) {}

  get isStopped(): boolean {
    return this.#isStopped;
  }

  hasTask(id: string): boolean {
    return this.#tasks.has(id);
  }

  /** Returns the room with this id, or null if the keeper does not have it open. */
  roomOf(id: string): KeptRoom | null {
    return this.#rooms.get(id)?.room ?? null;
  }

  /**
   * Throws unless the links file is writable. It must already exist if rooms are open, because a new file would omit
   * them and so close them.
   */
  expectWritableFile(): Promise<void> {
    return this.deps.file.expectWritable(this.#rooms.size === 0);
  }

  /** Suspends the pruning of the room's backups while a restore replaces it, or resumes it. */
  setReplaced(id: string, isReplaced: boolean): void {
    const open = this.#rooms.get(id);
    if (open !== undefined) open.backups.isRoomReplaced = isReplaced;
  }

  async health(): Promise<HealthReport[]> {
    const rooms = [...this.#rooms.values()].map(async ({ link, room, backups, report }) => {
      const isNew = report?.state === 'joining' && room.diagnosis?.name === null;
      const awaitsHost = isNew && (await backups.newest()) === null;
      return report === null ? [] : { ...report, line: link.line, ...(awaitsHost && { awaitsHost }) };
    });
    const all = [...(await Promise.all(rooms)).flat(), ...this.#problems.values()];
    return all.sort((one, other) => one.line - other.line);
  }

  /** Opens the rooms of new lines, and closes those whose lines are gone. It never rejects. */
  sync(): Promise<void> {
    this.#syncing = this.#syncing
      .then(() => this.#sync())
      .catch((error: unknown) => {
        // The file may only be missing for a moment, so the rooms stay open.
        const problem = `The links file cannot be read: ${causeOf(error)}`;
        this.#setProblems([{ line: 0, problem, ids: [] }]);
      });
    return this.#syncing;
  }

  /** Runs the tasks of one room one after the other. Other rooms do not wait. */
  exclusively<T>(id: string, task: () => Promise<T>): Promise<T> {
    const result = (this.#tasks.get(id) ?? this.#syncing).then(task);
    const ended = result
      .catch(() => undefined)
      .finally(() => this.#tasks.get(id) === ended && this.#tasks.delete(id));
    this.#tasks.set(id, ended);
    return ended.then(() => result);
  }

  /** Set `isQuiet` if the room is opened only for a task, so that its state changes are not printed. */
  open(link: RoomLink, isQuiet = false): KeptRoom {
    const { deps } = this;
    if (this.#isStopped) throw new Error('The keeper is stopping.');
    const backups = deps.backupsOf(link.id);
    const onChange = (state: KeptState): void => {
      open.report = reportOf(open.link, state);
      if (!isQuiet) deps.print(open.report);
    };
    const onError = (message: string): void => deps.print(reportOf(open.link, { state: 'error', message }));
    const room = new KeptRoom({ ...deps.depsOf(link), backups, onChange, onError }, this.#slots);
    const open: ListedRoom = { link, room, backups, report: null };
    this.#rooms.set(link.id, open);
    void room.run();
    return room;
  }

  /** Closes the room's pages. See `KeptRoom.stop` for `intent`. */
  async close(id: string, intent: 'close' | 'leave' = 'close'): Promise<void> {
    const open = this.#rooms.get(id);
    this.#rooms.delete(id);
    await open?.room.stop(intent);
  }

  /** Stops opening rooms, and writes a final backup of each room that has data. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    const backUp = async ({ link, room, backups }: ListedRoom): Promise<void> => {
      if (!room.diagnosis?.node?.appliedIndex) return;
      backups.isStopping = true;
      await room.backUp().catch((error: unknown) => {
        const message = `The final backup failed: ${withoutSecrets(causeOf(error), link.secret)}`;
        this.deps.print(reportOf(link, { state: 'no-backup', message }));
      });
    };
    await Promise.all([...this.#rooms.values()].map(backUp));
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#rooms.keys()].map((id) => this.close(id)));
  }

  async #sync(): Promise<void> {
    const { file, limits, journal, print } = this.deps;
    const busy = new Set(this.#tasks.keys());
    const given = parseLinks(await file.text());
    // A room with a backup was kept before this start, so it has priority over new rooms under --max-rooms.
    const kept = new Set([...this.#rooms.keys(), ...busy]);
    for (const { id } of limits.maxRooms === null ? [] : given.filter((line) => 'id' in line))
      if (
        !kept.has(id) &&
        (await this.deps
          .backupsOf(id)
          .newest()
          .catch(() => null)) !== null
      )
        kept.add(id);
    const lines = applyLimits(given, limits, (id) => kept.has(id));
    const problems = lines.filter((line) => 'problem' in line);
    const links = lines.filter((line) => 'id' in line);
    const isFree = (id: string): boolean => !busy.has(id) && !this.#tasks.has(id) && !this.#isStopped;
    for (const [id, open] of this.#rooms) {
      const link = links.find((each) => each.id === id);
      // Keep a room open if a task is using it, or if its line has become invalid, which may be only a typo.
      if (!isFree(id) || (link === undefined && problems.some(({ ids }) => ids.includes(id)))) continue;
      if (link === undefined) print(reportOf(open.link, { state: 'unlisted', message: REMOVED }));
      // A page that has the room open serves until the page of a changed link works.
      if (link !== undefined && (link.url === open.link.url || open.room.diagnosis !== null)) {
        open.link = link;
        open.room.relink(this.deps.depsOf(link));
      } else await this.close(id);
    }
    for (const link of links.filter(({ id }) => !this.#rooms.has(id) && isFree(id))) {
      const pending = await journal.read(link.id);
      // An unfinished release does not close the room, because the keeper may still have its votes.
      if (pending?.step === 'unlist')
        problems.push({
          line: link.line,
          problem: 'A command for this room has not finished yet.',
          ids: [link.id],
        });
      else if (isFree(link.id)) this.open(link);
    }
    this.#setProblems(problems);
  }

  #setProblems(lines: readonly BadLink[]): void {
    const problems = new Map<string, KeptReport>();
    for (const line of lines) {
      const key = `${line.line} ${line.problem}`;
      const report = this.#problems.get(key) ?? reportOf(line, { state: 'bad-link', message: line.problem });
      if (!this.#problems.has(key)) this.deps.print(report);
      problems.set(key, report);
    }
    this.#problems = problems;
  }
}

export function reportOf(link: RoomLink | BadLink, state: Pick<KeptReport, 'state' | 'message'>): KeptReport {
  return { time: new Date().toISOString(), room: 'id' in link ? link.id : null, line: link.line, ...state };
}
