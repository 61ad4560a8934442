import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { onTestFinished, vi } from 'vitest';
import type { Diagnosis } from '../../src/rooms/library/index.ts';
import type { KeptRoomDeps } from '../../src/rooms/keeper/kept-room.ts';
import type { RoomActions } from '../../src/rooms/keeper/page/page-actions.ts';
import type { OpenRoom } from '../../src/rooms/keeper/page/page-agent.ts';
import type { PageRollback } from '../../src/rooms/keeper/page/page-rollbacks.ts';
import type { RoomPage } from '../../src/rooms/keeper/room-page.ts';
import { ManualClock } from './manual-clock.ts';

export const SECRET = 'firstfirstfirstfirst_A';
export const OTHER_SECRET = 'otherotherotherother_A';
export const LINK = {
  line: 1,
  id: 'b99b7f74',
  url: `https://app.test/list?a=1#c=${SECRET}`,
  secret: SECRET,
};

/** A folder that is removed after the test. Its name is short, for the sockets in it. */
export function keepersFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'keep-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** The room of a healthy keeper, with changes. */
export function openRoom(changes: object = {}, roomActions: RoomActions = 'none'): OpenRoom {
  const members = [
    { name: 'A', kind: 'learner', isKeeper: false },
    { name: 'B', kind: 'voter', isKeeper: true },
  ];
  const status = {
    phase: 'ready',
    message: null,
    signaling: 'connected',
    isForked: false,
    name: 'B',
    members,
  };
  return {
    kind: 'open',
    roomActions,
    newerRequests: 0,
    diagnosis: {
      ...status,
      actions: null,
      gaps: [],
      links: [],
      storage: {},
      ...changes,
    } as unknown as Diagnosis,
  };
}

/** A page that has a healthy room. */
export function fakePage() {
  const rollbacks = vi.fn<() => Promise<PageRollback[]>>().mockResolvedValue([]);
  return {
    rollbacks,
    withRollbacks: <T>(use: (all: PageRollback[]) => Promise<T>) => rollbacks().then(use),
    code: [],
    lastError: null as string | null,
    onError: ((): void => undefined) as RoomPage['onError'],
    fetch: vi.fn<RoomPage['fetch']>(),
    endTrial: vi.fn<RoomPage['endTrial']>().mockResolvedValue(),
    load: vi.fn<RoomPage['load']>().mockResolvedValue(),
    poll: vi.fn<RoomPage['poll']>().mockResolvedValue(openRoom()),
    export: vi.fn<RoomPage['export']>().mockResolvedValue('the backup'),
    restore: vi.fn<RoomPage['restore']>().mockResolvedValue(`#c=${OTHER_SECRET}`),
    erase: vi.fn<RoomPage['erase']>().mockResolvedValue(),
    storedRooms: vi.fn<RoomPage['storedRooms']>().mockResolvedValue([]),
    leave: vi.fn<RoomPage['leave']>().mockResolvedValue(true),
    close: vi.fn<RoomPage['close']>().mockResolvedValue(),
  };
}

/** Fakes of all that a kept room uses. */
export function keptRoomRig() {
  const clock = new ManualClock();
  const lines: string[] = [];
  const errors: string[] = [];
  const page = fakePage();
  const deps = {
    link: LINK,
    clock,
    timeoutMs: 5000,
    deployEveryMs: 10_000,
    backups: {
      isDue: vi.fn().mockResolvedValue(false),
      add: vi.fn().mockResolvedValue(undefined),
      addManual: vi.fn().mockResolvedValue(undefined),
      addRollbacks: vi.fn<KeptRoomDeps['backups']['addRollbacks']>().mockResolvedValue(),
      newest: vi.fn().mockResolvedValue(null),
    },
    deploys: { findNewCode: vi.fn<KeptRoomDeps['deploys']['findNewCode']>().mockResolvedValue([]) },
    newPage: vi.fn<KeptRoomDeps['newPage']>().mockResolvedValue(page),
    onError: (message) => void errors.push(message),
    diskSpace: vi.fn<KeptRoomDeps['diskSpace']>(() => 'enough'),
    onChange: ({ state, message }) => void lines.push(message === null ? state : `${state}: ${message}`),
  } satisfies KeptRoomDeps;
  const pass = async (ms: number): Promise<void> => {
    await setImmediate();
    for (let left = ms; left > 0; left -= 250) {
      clock.advance(250);
      await setImmediate();
    }
  };
  return { deps, page, lines, errors, pass };
}
