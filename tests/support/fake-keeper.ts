import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Clock } from '../../src/shared/base/clock.ts';
import { RoomBackups } from '../../src/rooms/keeper/backups.ts';
import { Keeper } from '../../src/rooms/keeper/commands/keeper.ts';
import { LinkFile } from '../../src/rooms/keeper/commands/link-file.ts';
import type { LinkLimits, RoomLink } from '../../src/rooms/keeper/links.ts';
import type { PageRollback } from '../../src/rooms/keeper/page/page-rollbacks.ts';
import type { RoomPage } from '../../src/rooms/keeper/room-page.ts';
import { serve } from '../../src/rooms/keeper/commands/serve.ts';
import { TaskJournal } from '../../src/rooms/keeper/commands/task-journal.ts';
import { keepersFolder, keptRoomRig, openRoom } from './kept-room.ts';

export const BACKUP = '{"format":"tabraft-backup"}\n{"key":"dish","value":"1"}\n{"end":true,"keys":1}\n';
/** The keeper's time passes this much faster, because its files are real. */
const SPEED = 200;
const CLOCK: Pick<Clock, 'now' | 'after'> = {
  now: () => SPEED * performance.now(),
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs / SPEED);
    return () => clearTimeout(timer);
  },
};
const HEIR = { name: 'A', state: 'connected', channel: 'worker' };

/** A profile and a site with fake pages. Each `start` is another process, with real files. */
export class FakeMachine {
  readonly folder = keepersFolder();
  readonly linksFile = join(this.folder, 'links.txt');
  /** The secrets of the rooms that the browser stores. */
  readonly stored = new Set<string>();
  /** The rooms of which another member is open. */
  readonly hosted = new Set<string>();
  /** The rooms that the keeper has left. */
  readonly left = new Set<string>();
  /** The secrets of the open pages that keep a room. */
  readonly pages: string[] = [];
  readonly log: string[] = [];
  /** The rollbacks of each stored room. */
  readonly rollbacks: PageRollback[] = [];
  backupCount = 24;
  limits: LinkLimits = { origins: [], maxRooms: null };
  isSiteDown = false;
  /** The page's calls of these names fail. */
  readonly failing = new Set<string>();
  /** The process is killed before its effect of this number. */
  killAt = Infinity;
  onKilled = (): void => undefined;
  onLeave = (): void => undefined;
  /** Replaces fields in the diagnosis of each stored room. */
  diagnosis: object = {};
  /** Replaces further fields in the page of a release. */
  leavingDiagnosis: object = {};
  #restores = 0;

  constructor(links: string) {
    writeFileSync(this.linksFile, links);
  }

  get links(): string {
    return readFileSync(this.linksFile, 'utf8');
  }

  get backups(): string[] {
    return readdirSync(this.folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.jsonl'),
    );
  }

  /** A keeper that has no room open, as for one command. */
  start(): Keeper {
    const life = { isOver: false };
    const step = async (): Promise<void> => {
      this.killAt -= 1;
      if (this.killAt === 0) {
        life.isOver = true;
        this.pages.length = 0;
        this.onKilled();
      }
      if (life.isOver) await new Promise(() => undefined);
    };
    const policy = { folder: join(this.folder, 'backups'), everyMs: 3_600_000, count: this.backupCount };
    const keeper = new Keeper({
      file: killable(new LinkFile(this.linksFile), ['add', 'retire'], step),
      limits: this.limits,
      journal: killable(new TaskJournal(this.folder), ['write'], step),
      backupsOf: (id) => killable(new RoomBackups(policy, id), ['deleteAll'], step),
      depsOf: (link) => ({
        ...keptRoomRig().deps,
        link,
        clock: CLOCK,
        timeoutMs: 30_000,
        newPage: () => Promise.resolve(killable(this.#page(link, life), ['restore', 'leave', 'erase'], step)),
      }),
      print: ({ room, state, message }) => void this.log.push(`${room} ${state}: ${message}`),
    });
    onTestFinished(async () => {
      life.isOver = true;
      // `stop` waits until the backups are written. The test's folder is removed afterwards.
      await keeper.stop();
      await keeper.closeAll();
    });
    return keeper;
  }

  /** A keeper that keeps the rooms of the file open. */
  run(): Keeper {
    const keeper = this.start();
    void serve(keeper, CLOCK, (room, message) => this.log.push(`${room} resumed: ${message}`));
    return keeper;
  }

  #page({ secret }: RoomLink, life: { readonly isOver: boolean }): RoomPage {
    let purpose = '';
    const unlessFailing = <T>(name: string, effect: () => T): Promise<T> =>
      this.failing.has(name)
        ? Promise.reject(new Error(`${name} has failed at #c=${secret}`))
        : Promise.resolve(effect());
    return {
      ...keptRoomRig().page,
      load: (_link, given) => {
        if (this.isSiteDown) return Promise.reject(new Error('The page cannot be loaded.'));
        purpose = given;
        if (purpose === 'keep' && !life.isOver) this.pages.push(secret);
        return Promise.resolve();
      },
      poll: () => {
        if (life.isOver) return new Promise(() => undefined);
        if (purpose === '') return Promise.reject(new Error('The page is closed.'));
        return Promise.resolve(purpose === 'restore' ? { kind: 'opening' } : this.#stateOf(secret, purpose));
      },
      export: () => unlessFailing('export', () => BACKUP),
      withRollbacks: (use) =>
        unlessFailing('rollbacks', () => (this.stored.has(secret) ? this.rollbacks : [])).then(use),
      storedRooms: () => unlessFailing('storedRooms', () => [...this.stored]),
      erase: (room) => unlessFailing('erase', () => void this.stored.delete(room)),
      restore: () =>
        unlessFailing('restore', () => {
          this.#restores += 1;
          const room = `${String(this.#restores).padStart(20, 'restored')}_A`;
          this.stored.add(room);
          return `#c=${room}`;
        }),
      leave: () =>
        unlessFailing('leave', () => {
          this.onLeave();
          // The last member keeps its replica.
          if (!this.hosted.has(secret)) return false;
          this.stored.delete(secret);
          this.left.add(secret);
          return true;
        }),
      close: () => {
        if (purpose === 'keep' && this.pages.includes(secret))
          this.pages.splice(this.pages.indexOf(secret), 1);
        purpose = '';
        return Promise.resolve();
      },
    };
  }

  /** A keeper that opens a room beside one of its members joins it. */
  #stateOf(secret: string, purpose: string) {
    if (this.hosted.has(secret)) {
      this.stored.add(secret);
      this.left.delete(secret);
    }
    if (!this.stored.has(secret))
      return openRoom({
        phase: 'joining',
        name: null,
        node: { lastIndex: 0 },
        message: 'It looks for a tab.',
      });
    return openRoom({
      node: { appliedIndex: 9 },
      links: this.hosted.has(secret) ? [HEIR] : [],
      ...this.diagnosis,
      ...(purpose === 'leave' && this.leavingDiagnosis),
    });
  }
}

/** The process may be killed before and after each of these calls. */
function killable<T extends object>(target: T, names: readonly (keyof T)[], step: () => Promise<void>): T {
  for (const name of names) {
    const real = (target[name] as (...given: unknown[]) => Promise<unknown>).bind(target);
    const call = async (...given: unknown[]) => {
      await step();
      const result = await real(...given);
      await step();
      return result;
    };
    Object.assign(target, { [name]: call });
  }
  return target;
}
