import { expect } from 'vitest';
import type { Cluster } from '../../../src/rooms/library/index.ts';
import { APP_DEFAULTS } from '../../../src/shared/config/node-config.ts';
import { APP, type Scene } from './scene.ts';
import { insisting } from './sign-out.ts';

/** `unfinished`: the tab has crashed, or the call is still waiting. */
export type Outcome = 'resolved' | 'rejected' | 'unfinished';

/** An operation in its usual situation. It knows nothing about faults. */
export interface Operation {
  prepare(scene: Scene): Promise<void>;
  perform(scene: Scene): Promise<unknown>;
  /** Checks what this outcome promises, and removes from `owed` what the user has deleted. */
  judge?(scene: Scene, outcome: Outcome): Promise<void> | void;
  /** The room may be left without a majority, although the host is open. */
  readonly mayLoseMajority?: true;
  /** Checks that the reloaded tab has finished the interrupted work. */
  afterRecovery?(scene: Scene): Promise<void>;
  /** The outcome without a fault. Absent: `resolved`. */
  readonly usualOutcome?: Outcome;
  /** `missing`: the host has the only vote, and is closed. `none`: there is no other browser. Absent: the host is open. */
  readonly host?: 'missing' | 'none';
  /** The situation also arises in a browser that has only read. */
  readonly mayOnlyRead?: true;
  /** The tab moves to another room. */
  readonly changesRoom?: true;
  /** The user gives the room up, so it need not work afterwards. */
  readonly endsRoom?: true;
}

/** All tabs of the browser open the link at once. Resolves once the first one has written. */
async function openAndWrite(scene: Scene): Promise<void> {
  for (const second of scene.ownTabs.slice(1)) void scene.open(second).catch(() => undefined);
  const room = await scene.open(scene.tab);
  await room.put('new', '1', { timeoutMs: 15_000 });
}

async function visitHost(scene: Scene): Promise<void> {
  await scene.create(scene.host);
  await scene.join(...scene.ownTabs);
  await (scene.onlyReads ? scene.read() : scene.write('own'));
}

/** Another browser starts anew while the host and this browser are closed. */
async function missSuccessor(scene: Scene): Promise<void> {
  await visitHost(scene);
  scene.close(...scene.ownTabs);
  await scene.join(scene.other);
  scene.close(scene.host);
  await scene.tabs.sleep(3000);
  await scene.roomOf(scene.other).startAnew();
  for (const tab of scene.ownTabs) await scene.open(tab);
  await scene.tabs.until(() => scene.roomOf(scene.tab).status.advice === 'join-other-side');
}

/** This browser has the only vote of the first room, the host has a successor, and both have written. */
async function fork(scene: Scene, before?: (room: Cluster) => Promise<unknown>): Promise<void> {
  await scene.create(scene.tab);
  await before?.(scene.roomOf(scene.tab));
  await scene.join(scene.host);
  scene.close(scene.tab);
  await scene.tabs.sleep(3000);
  await scene.roomOf(scene.host).startAnew();
  await scene.roomOf(scene.host).put('theirs', '1');
  await scene.join(...scene.ownTabs);
  await scene.write('own');
  await scene.tabs.until(() => scene.roomOf(scene.tab).status.fork?.isOtherSideOpen === true);
}

/** This browser has the only vote, and is reverted to a profile that lacks the host's last write. */
async function revert(scene: Scene): Promise<void> {
  await scene.create(scene.tab);
  await scene.join(scene.host);
  await scene.write('own');
  scene.close(scene.tab);
  const profile = scene.browser.backUp();
  await scene.join(scene.tab);
  await scene.roomOf(scene.host).put('theirs', '1');
  await scene.tabs.sleep(500);
  scene.close(scene.tab);
  scene.steps.restore(profile);
}

function judgeMove(scene: Scene, outcome: Outcome): void {
  const room = scene.rooms.get(scene.tab);
  if (room === undefined || outcome === 'unfinished') return;
  expect(room.invitation !== scene.link, `the call has ${outcome}, and the tab has moved`).toBe(
    outcome === 'resolved',
  );
}

/** With `dropWrites`, the user accepts the loss of a write whose rollback does not fit, and gets a warning. */
function forgiveUnsaved({ tab, owed }: Scene, key: string): void {
  if (tab.notices.some((text) => text.includes('dropped writes are not saved'))) owed.delete(key);
}

async function judgeLeave(scene: Scene, outcome: Outcome): Promise<void> {
  if (scene.ownTabs.length > 1 || outcome === 'rejected') return;
  scene.owed.clear();
  if (outcome === 'resolved') await expectNothingStored(scene);
}

async function expectNothingStored(scene: Scene): Promise<void> {
  const { members, rollbacks } = scene.browser.storage;
  expect([await scene.listedLinks(), members, rollbacks], 'rooms, replicas and rollbacks').toEqual([
    [],
    [],
    [],
  ]);
}

const deleteFirstRoom = ({ tab, link }: Scene): Promise<void> =>
  insisting((options) => tab.deleteCluster({ ...options, invitation: link }));
const dropWrites = (scene: Scene): Promise<void> =>
  scene.roomOf(scene.tab).joinOtherSide({ dropWrites: true });

async function judgeDeletion(scene: Scene, outcome: Outcome): Promise<void> {
  scene.owed.clear();
  if (outcome !== 'resolved') {
    // The room is still listed if the page has crashed before the call took effect.
    for (const invitation of await scene.listedLinks())
      await insisting((options) => scene.tab.deleteCluster({ ...options, invitation }));
    // Otherwise the next opening finishes the deletion.
    await expect(scene.tab.openCluster({ ...APP, create: false })).rejects.toThrow('no room yet');
    await scene.tabs.sleep(10_000);
  }
  await expectNothingStored(scene);
}

async function loseHost(scene: Scene): Promise<void> {
  await visitHost(scene);
  scene.close(scene.host);
  await scene.tabs.sleep(6000);
}

export const OPERATIONS = {
  creating: {
    host: 'none',
    prepare: () => Promise.resolve(),
    perform: openAndWrite,
    judge(scene, outcome) {
      if (outcome === 'resolved') scene.owed.add('new');
    },
  },
  restoring: {
    host: 'none',
    async prepare(scene) {
      for (const second of scene.ownTabs.slice(1)) await scene.create(second);
    },
    perform: (scene) => scene.restore(scene.tab, 'restored'),
    async judge(scene, outcome) {
      if (outcome === 'resolved') scene.owed.add('restored');
      if (outcome === 'rejected') expect(await scene.listedLinks()).toHaveLength(scene.ownTabs.length - 1);
    },
  },
  joining: { prepare: (scene) => scene.create(scene.host), perform: openAndWrite },
  adopting: {
    prepare: revert,
    async perform(scene) {
      for (const second of scene.ownTabs.slice(1)) void scene.open(second).catch(() => undefined);
      // A write before the download would fork the room.
      const room = await scene.open(scene.tab);
      while (!(await room.get('theirs', { timeoutMs: 15_000 }).catch(() => null)))
        await scene.tabs.sleep(500);
    },
  },
  rejoining: {
    mayOnlyRead: true,
    async prepare(scene) {
      const { tabs } = scene;
      tabs.options.config = { ...APP_DEFAULTS, timing: { ...APP_DEFAULTS.timing, removeLearnerMs: 5000 } };
      await visitHost(scene);
      scene.close(...scene.ownTabs);
      await tabs.until(() => scene.roomOf(scene.host).status.members.length === 1);
    },
    perform: openAndWrite,
  },
  'startAnew()': {
    changesRoom: true,
    mayOnlyRead: true,
    host: 'missing',
    prepare: loseHost,
    perform: (scene) => scene.roomOf(scene.tab).startAnew(),
    judge: judgeMove,
  },
  'joinOtherSide()': {
    changesRoom: true,
    mayOnlyRead: true,
    host: 'missing',
    prepare: missSuccessor,
    perform: (scene) => scene.roomOf(scene.tab).joinOtherSide(),
    judge: judgeMove,
  },
  'opening a successor’s link': {
    async prepare(scene) {
      await fork(scene, (room) => room.invite({ read: [''] }));
      const room = scene.roomOf(scene.tab);
      for (const { id } of await room.invitations()) await room.revoke(id);
      scene.close(...scene.ownTabs);
      scene.link = scene.roomOf(scene.host).invitation;
    },
    perform: openAndWrite,
    async afterRecovery(scene) {
      const room = scene.roomOf(scene.tab);
      await scene.tabs.sleep(2000);
      expect(await room.rollbacks()).toHaveLength(1);
      expect(await room.invitations()).toEqual([]);
    },
  },
  'joinOtherSide() with dropWrites': {
    changesRoom: true,
    prepare: fork,
    perform: dropWrites,
    judge(scene, outcome) {
      judgeMove(scene, outcome);
      forgiveUnsaved(scene, 'own');
    },
  },
  'joinOtherSide() in a reverted browser': {
    async prepare(scene) {
      await revert(scene);
      scene.close(scene.host);
      await scene.join(...scene.ownTabs);
      await scene.write('forked');
      await scene.open(scene.host);
      await scene.tabs.until(() => scene.roomOf(scene.tab).status.fork?.isOtherSideOpen === true);
    },
    perform: dropWrites,
    judge: (scene) => forgiveUnsaved(scene, 'forked'),
    mayLoseMajority: true,
  },
  'leave()': {
    endsRoom: true,
    async prepare(scene) {
      await scene.create(scene.tab);
      await scene.join(scene.host, ...scene.ownTabs.slice(1));
      await scene.write('own');
    },
    perform: (scene) => scene.roomOf(scene.tab).leave(),
    judge: judgeLeave,
  },
  'leave() without a majority': {
    usualOutcome: 'rejected',
    endsRoom: true,
    host: 'missing',
    prepare: loseHost,
    perform: (scene) => scene.roomOf(scene.tab).leave(),
    judge: judgeLeave,
  },
  'leave() after a move': {
    endsRoom: true,
    async prepare(scene) {
      await missSuccessor(scene);
      for (const room of scene.ownRooms) await room.joinOtherSide();
      await scene.tabs.sleep(1000);
    },
    perform: (scene) => scene.roomOf(scene.tab).leave(),
    judge: (scene) => scene.owed.clear(),
  },
  deleteCluster: { endsRoom: true, prepare: visitHost, perform: deleteFirstRoom, judge: judgeDeletion },
  'deleteCluster without a majority': {
    endsRoom: true,
    host: 'missing',
    prepare: loseHost,
    perform: deleteFirstRoom,
    judge: judgeDeletion,
  },
  'deleteCluster after a fork': {
    endsRoom: true,
    async prepare(scene) {
      await fork(scene);
      await dropWrites(scene);
      await scene.tabs.sleep(1000);
    },
    perform: deleteFirstRoom,
    async judge(scene, outcome) {
      scene.giveUp(scene.link);
      // A second tab keeps the two rooms separate. Otherwise the old link names both.
      if (scene.ownTabs.length === 1) await judgeDeletion(scene, outcome);
      else if (outcome === 'resolved') expect(await scene.listedLinks()).not.toContain(scene.link);
    },
  },
} satisfies Record<string, Operation>;

export type OperationName = keyof typeof OPERATIONS;
