import * as Comlink from 'comlink';
import { afterAll, describe, expect, it } from 'vitest';
import type { MemberId } from '../../src/core/common/ids.ts';
import { OLDEST_LOG_VERSION, LOG_VERSION, encodeHead } from '../../src/node/storage/wal/format.ts';
import { StorageError, type Storage, type StoreIdentity } from '../../src/node/storage/storage.ts';
import { listMembers, openMember } from '../../src/node/platform/stores.ts';
import { privateDirectory, privateEntries } from '../../src/node/storage/private-files.ts';
import { deleteOpfsCluster } from '../../src/node/storage/opfs.ts';
import { creationMark, ROOT } from '../../src/node/storage/opfs-layout.ts';
import type { OpfsWorker, Outcome } from './opfs-worker.ts';
import { batch, entries, snapshotAt, storageContract } from '../contracts/storage-suite.ts';
import { gateSample } from '../support/gate-sample.ts';

const CLUSTER = `cluster-of-tests-${Date.now()}`;
const workers: Worker[] = [];
let nextMember = 1;

function newIdentity(clusterId = CLUSTER): StoreIdentity & { memberId: MemberId } {
  const memberId = `member-${String(nextMember).padStart(9, '0')}` as MemberId;
  nextMember += 1;
  return { clusterId, memberId };
}

function spawn(): { readonly worker: Worker; readonly api: Comlink.Remote<OpfsWorker> } {
  const worker = new Worker(new URL('./opfs-worker.ts', import.meta.url), { type: 'module' });
  workers.push(worker);
  return { worker, api: Comlink.wrap<OpfsWorker>(worker) };
}

const { api } = spawn();
afterAll(() => {
  for (const worker of workers) worker.terminate();
});

async function valueOf<T>(outcome: Promise<Outcome<T>>): Promise<T> {
  const found = await outcome;
  if ('value' in found) return found.value;
  if (found.kind === 'bug') throw new Error(found.message);
  throw new StorageError(found.kind, found.message);
}

async function open(
  identity: StoreIdentity,
  {
    mustExist = false,
    maxDeadBytes,
    at = api,
  }: { mustExist?: boolean; maxDeadBytes?: number; at?: typeof api } = {},
): Promise<Storage> {
  const number = await valueOf(at.open(identity, mustExist, maxDeadBytes));
  return {
    load: () => valueOf(at.load(number)),
    loadRegisters: () => valueOf(at.loadRegisters(number)),
    write: (change) => valueOf(at.write(number, change)),
    close: () => valueOf(at.close(number)),
  };
}

for (const maxDeadBytes of gateSample(1, [500, 0, 4_194_304])) {
  storageContract(`private files, rewritten above ${maxDeadBytes} dead bytes`, async () => {
    const identity = newIdentity();
    return {
      storage: await open(identity, { maxDeadBytes }),
      reopen: () => open(identity, { mustExist: true, maxDeadBytes }),
    };
  });
}

const VOTE = { term: 3, votedFor: 'member-A00000000' as MemberId, commitIndex: 2 };
const NEXT = batch({
  hardState: VOTE,
  truncateFrom: 5,
  entries: entries(5, 9, 3),
  registers: [
    { key: 'a', tag: { counter: 2, writer: 'member-A00000000' as MemberId, operation: 1 }, value: 'two' },
  ],
});

const NEXT_OF_NOTHING = batch({ entries: entries(1, 3) });

type Bytes = Uint8Array<ArrayBuffer>;
const NOTHING = new Uint8Array();

/** A closed store, and its first file before and after `NEXT`. The second is empty. `end` is the end file before `NEXT`. */
async function written(): Promise<{ identity: StoreIdentity; before: Bytes; after: Bytes; end: Bytes }> {
  const identity = newIdentity();
  const first = await open(identity);
  await first.write(batch({ entries: entries(1, 6), replica: { ready: 1, sealed: 0 } }));
  await first.write(batch({ snapshot: snapshotAt(4), compactTo: 2 }));
  await first.close();
  const [before = NOTHING, , end = NOTHING] = await api.readFiles(identity);
  const second = await open(identity, { mustExist: true });
  await second.write(NEXT);
  await second.close();
  const [after = NOTHING] = await api.readFiles(identity);
  return { identity, before, after, end };
}

const BEFORE = {
  value: [
    { hardState: null, snapshot: snapshotAt(4), entries: entries(1, 6) },
    { state: { ready: 1, sealed: 0 }, registers: [] },
  ],
};
const AFTER = {
  value: [
    { hardState: VOTE, snapshot: snapshotAt(4), entries: [...entries(1, 4), ...entries(5, 9, 3)] },
    { state: { ready: 1, sealed: 0 }, registers: NEXT.registers },
  ],
};

const flipped = (bytes: Bytes, at: number): Bytes =>
  bytes.map((byte, position) => (position === at ? byte ^ (1 << (at % 8)) : byte));

describe('a log in OPFS', () => {
  it('discards a torn last write, and keeps a complete one', async () => {
    const { identity, before, after, end } = await written();
    const sizes = Array.from({ length: after.length - before.length }, (_, cut) => before.length + cut);
    const cut = await api.loadCopies(
      identity,
      sizes.map((size) => [after.slice(0, size), NOTHING, end]),
    );
    expect(cut).toEqual(sizes.map(() => BEFORE));
    expect(await api.loadCopies(identity, [[after, NOTHING]])).toEqual([AFTER]);
  });

  it('is rejected if a bit flips before the last write, and discards an unfinished write if a bit flips in it', async () => {
    const { identity, before, after, end } = await written();
    const copies = Array.from(after, (_, at) => [flipped(after, at), NOTHING, end]);
    const found = await api.loadCopies(identity, copies);
    const rejected: unknown = expect.objectContaining({ kind: 'corrupt' });
    expect(found).toEqual(Array.from(after, (_, at) => (at < before.length ? rejected : BEFORE)));
  });

  it('is rejected if it has lost an acknowledged write', async () => {
    const { identity, before } = await written();
    const [, , end = NOTHING] = await api.readFiles(identity);
    expect(await api.loadCopies(identity, [[before, NOTHING, end]])).toMatchObject([{ kind: 'corrupt' }]);
  });

  it('applies a write atomically wherever it is interrupted, even if the write rewrites the log', async () => {
    const { identity, before } = await written();
    // So little of the log counts afterwards that it is rewritten at once.
    const shrinking = batch({ hardState: VOTE, snapshot: snapshotAt(6), compactTo: 6 });
    const { failures, found } = await api.interrupted(identity, [before, NOTHING], shrinking);
    // Record, flush, end; new file: empty it, two records, flush; its head, flush; old file: empty it, flush; end.
    expect(failures).toHaveLength(12);
    for (const failure of failures) expect(failure).toMatchObject({ kind: 'io' });
    const state = { hardState: VOTE, snapshot: snapshotAt(6), entries: [] };
    const after = { value: [state, { state: { ready: 1, sealed: 0 }, registers: [] }] };
    // What was written is there, flushed or not: the system goes on, only the node does not.
    const [whole, untouched, ...later] = found;
    expect([whole, untouched]).toEqual([after, BEFORE]);
    expect(later).toEqual(later.map(() => after));
  });

  it('survives if its worker is killed without closing it', async () => {
    const identity = newIdentity();
    const { worker, api: other } = spawn();
    const storage = await open(identity, { at: other });
    await storage.write(NEXT_OF_NOTHING);
    worker.terminate();
    const again = await open(identity, { mustExist: true });
    expect((await again.load()).entries).toEqual(entries(1, 3));
    await again.close();
  });

  it('cannot be opened twice or wiped while it is open', async () => {
    const identity = newIdentity();
    const storage = await open(identity);
    const blocked = { kind: 'blocked', message: expect.stringContaining('Another tab still uses') as string };
    await expect(open(identity, { at: spawn().api })).rejects.toMatchObject(blocked);
    await expect(valueOf(api.wipe(identity))).rejects.toMatchObject(blocked);
    await storage.write(NEXT_OF_NOTHING);
    await storage.close();
    await (await open(identity, { mustExist: true, at: spawn().api })).close();
  }, 20_000);

  it('stops working after a write exceeds the quota, and keeps its earlier contents', async () => {
    const identity = newIdentity();
    const number = await valueOf(api.open(identity));
    await valueOf(api.write(number, NEXT_OF_NOTHING));
    const full = { kind: 'quota', message: expect.stringContaining('no space left') as string };
    expect(await api.withoutSpace(number, batch({ entries: entries(4, 5) }))).toEqual(full);
    expect(await api.write(number, batch({ entries: entries(4, 5) }))).toEqual(full);
    expect(await api.load(number)).toEqual(full);
    const again = await open(identity, { mustExist: true });
    expect((await again.load()).entries).toEqual(entries(1, 3));
    await again.close();
  });

  it.each([
    ['omits an optional snapshot', { isSnapshotOptional: true }, { value: undefined }],
    ['rejects a required snapshot', {}, { kind: 'quota' }],
    ['rejects a replacement history', { replacesHistory: true, truncateFrom: 1 }, { kind: 'quota' }],
  ] as const)('%s that does not fit, and keeps its log', async (_, fields, outcome) => {
    const identity = newIdentity();
    const number = await valueOf(api.open(identity));
    await valueOf(api.write(number, NEXT_OF_NOTHING));
    const large = batch({ ...fields, snapshot: snapshotAt(3, 1, 'x'.repeat(5000)) });
    expect(await api.withLittleSpace(number, large, 1000)).toMatchObject(outcome);
    await valueOf(api.close(number));
    const again = await open(identity, { mustExist: true });
    expect(await again.load()).toMatchObject({ snapshot: null, entries: entries(1, 3) });
    await again.close();
  });

  it.each([
    ['newer-version', LOG_VERSION + 1],
    ['older-version', OLDEST_LOG_VERSION - 1],
  ])('is rejected if its format version is unsupported: %s', async (kind, version) => {
    const identity = newIdentity();
    const head = encodeHead({ version, generation: 1, identity });
    await api.writeFiles(identity, [head, NOTHING]);
    await expect(open(identity, { mustExist: true })).rejects.toMatchObject({ kind });
    expect(await api.readFiles(identity)).toEqual([head, NOTHING, NOTHING]);
  });

  it('releases its files if it is corrupt, so that it can be wiped', async () => {
    const { identity, after } = await written();
    await api.writeFiles(identity, [flipped(after, 5), NOTHING]);
    await expect(open(identity, { mustExist: true })).rejects.toMatchObject({ kind: 'corrupt' });
    expect(await valueOf(api.list(CLUSTER))).toContain(identity.memberId);
    await valueOf(api.wipe(identity));
    expect(await valueOf(api.list(CLUSTER))).not.toContain(identity.memberId);
  });
});

describe('members in OPFS', () => {
  it('are listed by cluster until they are wiped, and wiping twice is harmless', async () => {
    const clusterId = `${CLUSTER}-of-two`;
    expect(await valueOf(api.list(clusterId))).toEqual([]);
    const one = newIdentity(clusterId);
    const other = newIdentity(clusterId);
    for (const identity of [one, other]) await (await open(identity)).close();
    expect((await valueOf(api.list(clusterId))).sort()).toEqual([one.memberId, other.memberId]);
    await valueOf(api.wipe(one));
    await valueOf(api.wipe(one));
    expect(await valueOf(api.list(clusterId))).toEqual([other.memberId]);
  });

  it('are reported as deleted, not recreated, if their directory is gone', async () => {
    const identity = newIdentity();
    await expect(open(identity, { mustExist: true })).rejects.toMatchObject({ kind: 'deleted' });
    expect(await valueOf(api.list(CLUSTER))).not.toContain(identity.memberId);
  });

  it('are reported as corrupt, and kept, if their files are empty', async () => {
    const identity = newIdentity();
    await api.writeFiles(identity, [NOTHING, NOTHING]);
    await expect(open(identity, { mustExist: true })).rejects.toMatchObject({ kind: 'corrupt' });
    expect(await valueOf(api.list(CLUSTER))).toContain(identity.memberId);
  });
});

describe('a member whose creation in OPFS was interrupted', () => {
  const entriesOf = async (clusterId: string): Promise<string[]> => [
    ...(await privateEntries(ROOT)).filter((name) => name.startsWith(`${clusterId} `)),
    ...(await privateEntries(ROOT, clusterId)),
  ];

  it.each(['member', 'cluster'])('is never corrupt, and is deleted with its %s', async (deleted) => {
    const listed = new Set<boolean>();
    let isFinished = false;
    for (let steps = 0; steps < 50 && !isFinished; steps += 1) {
      const identity = newIdentity(crypto.randomUUID());
      const { clusterId } = identity;
      isFinished = await api.createUntil(steps, identity);
      const isListed = (await valueOf(api.list(clusterId))).length > 0;
      listed.add(isListed);
      if (isFinished) expect([isListed, await entriesOf(clusterId)]).toEqual([true, [identity.memberId]]);
      if (isListed) await (await open(identity, { mustExist: true })).close();
      await (deleted === 'member' ? valueOf(api.wipe(identity)) : deleteOpfsCluster(clusterId));
      expect(await entriesOf(clusterId)).toEqual([]);
    }
    expect([isFinished, ...listed]).toEqual([true, false, true]);
  });

  it.each([0, 1])('is listed if its file %i has a log, because it may have run', async (file) => {
    const { identity, after } = await written();
    await api.writeFiles(identity, [NOTHING, NOTHING].with(file, after));
    await privateDirectory(ROOT, creationMark(identity));
    await deleteOpfsCluster(CLUSTER.slice(0, -1));
    expect(await privateEntries(ROOT)).toContain(creationMark(identity));
    expect(await valueOf(api.list(CLUSTER))).toContain(identity.memberId);
    expect((await (await open(identity, { mustExist: true })).load()).entries).not.toEqual([]);
    expect(await privateEntries(ROOT)).not.toContain(creationMark(identity));
  });
});

describe('a failure of getDirectory() on a site that has used OPFS', () => {
  it.each([
    ['list', true],
    ['open', true],
    ['deleteMember', false],
    ['deleteCluster', false],
  ] as const)(
    'is a lost connection at any step of %s, and never an empty directory',
    async (call, isKept) => {
      const identity = newIdentity(crypto.randomUUID());
      await valueOf(api.close((await valueOf(api.openMember(identity, true, 'opfs'))).number));
      let outcome = await api.withoutRoot(0, call, identity);
      expect(outcome).toMatchObject({ kind: 'lost' });
      for (let allowed = 1; allowed < 20 && 'kind' in outcome; allowed += 1) {
        expect(outcome.kind).toBe('lost');
        outcome = await api.withoutRoot(allowed, call, identity);
      }
      expect(outcome).toEqual({ value: call === 'list' ? [identity.memberId] : undefined });
      expect(await valueOf(api.list(identity.clusterId))).toEqual(isKept ? [identity.memberId] : []);
    },
  );
});

describe('a member’s storage', () => {
  it('falls back to IndexedDB with a warning if OPFS is requested but not writable', async () => {
    // A page cannot: only workers can.
    const identity = newIdentity();
    const notices: string[] = [];
    const storage = await openMember(identity, true, 'opfs', {
      onLost: () => undefined,
      freeSpace: () => Promise.resolve(),
      onNotice: (level, text) => notices.push(`${level}: ${text}`),
    });
    await storage.load();
    await storage.write(NEXT_OF_NOTHING);
    await storage.close();
    expect(notices).toEqual([
      'warning: This browser cannot keep logs in private files (its workers cannot write to private files synchronously). This tab uses IndexedDB instead.',
    ]);
    expect(await listMembers(CLUSTER, 'opfs')).toContain(identity.memberId);
    expect(await valueOf(api.list(CLUSTER))).not.toContain(identity.memberId);
  });

  it.each([
    ['indexeddb', 'opfs', 'IndexedDB', 'private files (OPFS)'],
    ['opfs', 'indexeddb', 'private files (OPFS)', 'IndexedDB'],
  ] as const)(
    'stays in %s, where it was created, even if %s is requested later',
    async (created, asked, own, other) => {
      const identity = newIdentity();
      const first = await valueOf(api.openMember(identity, true, created));
      await valueOf(api.write(first.number, NEXT_OF_NOTHING));
      await valueOf(api.close(first.number));
      const second = await valueOf(api.openMember(identity, false, asked));
      expect(second.notices).toEqual([
        `info: This tab’s member was created in ${own} and stays there. Only new members use ${other}. Wipe its storage to rejoin as a new member.`,
      ]);
      expect(await valueOf(api.load(second.number))).toMatchObject({ entries: entries(1, 3) });
      await valueOf(api.close(second.number));
      const third = await valueOf(api.openMember(identity, false, created));
      expect([first.notices, third.notices]).toEqual([[], []]);
      await valueOf(api.close(third.number));
      expect(await valueOf(api.listMembers(CLUSTER, 'indexeddb'))).toContain(identity.memberId);
      expect(await valueOf(api.listMembers(CLUSTER, 'memory'))).toEqual([]);
      await valueOf(api.deleteMember(identity));
      expect(await valueOf(api.listMembers(CLUSTER, 'indexeddb'))).not.toContain(identity.memberId);
    },
  );
});
