import { describe, expect, it } from 'vitest';
import {
  encodeVersionOnlySnapshot,
  FIRST_CLUSTER_VERSION,
  CLUSTER_VERSION,
} from '../../../../src/core/common/cluster-version.ts';
import { crc32 } from '../../../../src/core/raft/checksum.ts';
import type { Input, RaftOptions } from '../../../../src/core/raft/interface.ts';
import { MAX_SNAPSHOT_BYTES, type SnapshotMetadata } from '../../../../src/core/raft/log-entry.ts';
import { entryBytes } from '../../../../src/core/raft/log.ts';
import { createProgress, type Progress } from '../../../../src/core/raft/progress.ts';
import { step } from '../../../../src/core/raft/raft.ts';
import { retryTick } from '../../../../src/core/raft/retry.ts';
import * as receiver from '../../../../src/core/raft/snapshot-receiver.ts';
import * as sender from '../../../../src/core/raft/snapshot-sender.ts';
import * as taking from '../../../../src/core/raft/snapshots.ts';
import { createRaft, type Raft } from '../../../../src/core/raft/state.ts';
import { configuration, id, logOf, options } from '../../../support/core-cluster.ts';

// Each step of taking, sending and receiving a snapshot, at its limits.

const MEBI = 1024 * 1024;
const DATA = Uint8Array.from({ length: 20 }, (_, at) => at + 1);

function metadataOf(index: number, data: Uint8Array = DATA): SnapshotMetadata {
  const position = {
    index,
    term: 2,
    timeMs: 700,
    configuration: configuration('ABC'),
    configurationIndex: 1,
  };
  return { ...position, bytes: data.length, checksum: crc32(data) };
}

const GROUPS = [
  'election',
  'membership',
  'versions',
  'observers',
  'delivered',
  'snapshots',
  'disk',
  'unwritten',
] as const;
type Group = (typeof GROUPS)[number];
type Patch = Partial<Omit<Raft, Group>> & { readonly [G in Group]?: Partial<Raft[G]> };

/** Sets fields of `raft`. The other fields of a group keep their values. */
function patched(raft: Raft, ...patches: Patch[]): Raft {
  for (const patch of patches) {
    const groups = GROUPS.map((group) => [group, Object.assign(raft[group], patch[group])]);
    Object.assign(raft, patch, Object.fromEntries(groups));
  }
  return raft;
}

/** C, with ten entries of term 1. It has applied those up to `applied`. */
function raftOf(applied: number, overrides: Partial<RaftOptions> = {}): Raft {
  const raft = createRaft(options('C', { level: CLUSTER_VERSION, ...overrides }), {
    hardState: { term: 2, votedFor: null, commitIndex: applied },
    snapshot: null,
    entries: logOf(configuration('ABC'), ...Array<number>(9).fill(1)),
  });
  return patched(raft, { appliedIndex: applied, leader: id('A'), delivered: { index: applied } });
}

/** The effects since the last call, and then the messages, in short. */
function effectsOf({ effects, outbox }: Raft): string[] {
  const done = effects.splice(0).map((effect) => {
    if (effect.type !== 'trace') return effect.type;
    return `trace ${'reason' in effect.event ? effect.event.reason : effect.event.kind}`;
  });
  const sent = outbox.splice(0).map(({ message, chunkBytes }) => {
    expect(message).toMatchObject({ from: id('C'), term: 2 });
    expect([id('A'), id('B')]).toContain(message.to);
    if ('part' in message) return `part ${message.offset}+${message.part.length}`;
    if (message.type === 'snapshotRequest') return `read ${message.offset}+${chunkBytes}`;
    if (message.type === 'snapshotResponse') return `received ${message.receivedBytes} of ${message.index}`;
    return 'result' in message ? Object.values(message.result).join(' ') : message.type;
  });
  return [...done, ...sent];
}

describe('a snapshot is due', () => {
  const isAsked = (raft: Raft, state: Patch = {}): boolean => {
    taking.askForSnapshot(patched(raft, state));
    return effectsOf(raft).includes('snapshot');
  };
  const stored = (index: number, bytes: number) => ({
    metadata: { ...metadataOf(index), bytes },
    data: null,
  });

  it.each<[string, number, Patch, boolean]>([
    ['after enough entries', 5, {}, true],
    ['no earlier than the entry threshold', 4, {}, false],
    ['after enough bytes', 2, { delivered: { bytes: 1000 } }, true],
    ['no earlier than the byte threshold', 2, { delivered: { bytes: 999 } }, false],
    ['on request', 1, { snapshots: { isWanted: true } }, true],
    [
      'on request only if there are new entries',
      2,
      { snapshot: stored(2, 0), snapshots: { isWanted: true } },
      false,
    ],
    ['only after enough entries since the last snapshot', 6, { snapshot: stored(2, 0) }, false],
    ['only after enough entries since a failed snapshot', 6, { snapshots: { failedIndex: 2 } }, false],
    ['only while no entries are being applied', 6, { delivered: { index: 7 } }, false],
    ['only if the server has not been removed', 6, { membership: { isRemoved: true } }, false],
    ['only if the server has a configuration', 6, { configurations: [] }, false],
    ['only if the applied index is within the log', 11, {}, false],
  ])('%s', (_, applied, state, expected) => {
    expect(isAsked(raftOf(applied, { snapshotEntries: 5, snapshotBytes: 1000 }), state)).toBe(expected);
  });

  it('once per request, but not if there are no new entries', () => {
    const raft = raftOf(2);
    expect(isAsked(raft, { snapshots: { isWanted: true }, delivered: { bytes: 50, timeMs: 33 } })).toBe(true);
    expect(raft).toMatchObject({ snapshots: { isWanted: false }, delivered: { bytes: 0 } });
    const position = {
      index: 2,
      term: 1,
      timeMs: 33,
      configuration: configuration('ABC'),
      configurationIndex: 1,
    };
    expect(raft.snapshots.inFlight).toEqual(position);
    expect(isAsked(raft, { snapshots: { isWanted: true } })).toBe(false);
    taking.handleSnapshotTaken(raft, 2, DATA);
    expect(isAsked(raft)).toBe(false);
    expect(isAsked(raft, { appliedIndex: 3, delivered: { index: 3 } })).toBe(false);
  });

  const member = (state: Partial<Progress>) => new Map([[id('B'), { ...createProgress(1, 100), ...state }]]);
  const leading = (state: Partial<Progress>) => ({ leadership: { progress: member(state) } }) as Patch;
  const supplying = (transfer: object | null) =>
    ({ observers: { children: member({ transfer } as Progress) } }) as unknown as Patch;

  it.each<[number, number, string, Patch]>([
    [6, 6, 'as large as a small state', {}],
    [12, 8, 'no smaller than 8 MiB', {}],
    [40, 20, 'half of a large state', {}],
    [40, 20, 'half while all members are caught up', leading({ isCaughtUp: true })],
    [40, 20, 'half while a member is away', leading({ heardAtTick: 79 })],
    [40, 40, 'all of it while a member catches up', leading({ heardAtTick: 80 })],
    [40, 20, 'half while an observer gets entries', supplying(null)],
    [40, 40, 'all of it while an observer gets a snapshot', supplying({})],
  ])('at a state of %i MiB once the log has %i MiB: %s', (stateMebi, logMebi, _, state) => {
    const raft = patched(
      raftOf(9, { snapshotEntries: 1 }),
      { ticks: 100, snapshot: stored(1, stateMebi * MEBI) },
      state,
    );
    expect(isAsked(raft, { delivered: { bytes: logMebi * MEBI - 1 } })).toBe(false);
    expect(isAsked(raft, { delivered: { bytes: logMebi * MEBI } })).toBe(true);
  });
});

describe('a completed snapshot', () => {
  function begun(overrides: Partial<RaftOptions> = {}): Raft {
    const raft = patched(raftOf(8, overrides), { snapshots: { isWanted: true } });
    taking.askForSnapshot(raft);
    effectsOf(raft);
    return raft;
  }
  const size = entryBytes(raftOf(1).log.at(2));

  it.each<[Partial<RaftOptions>, boolean, number | null]>([
    [{ retainedEntries: 0 }, false, 8],
    [{ retainedEntries: 3 }, false, 5],
    [{ retainedEntries: 3 }, true, 8],
    [{ retainedEntries: 7 }, false, 1],
    [{ retainedEntries: 100 }, false, null],
    [{ retainedEntries: 5, snapshotBytes: 2 * size }, false, 6],
    [{ retainedEntries: 5, snapshotBytes: 2 * size - 1 }, false, 7],
  ])('with %j (full disk: %s) compacts the log up to %j', (overrides, isDiskShort, compactTo) => {
    const raft = patched(begun(overrides), { disk: { isShort: isDiskShort } });
    taking.handleSnapshotStaged(raft, 8, { bytes: 5, checksum: 6 });
    expect(raft).toMatchObject({
      unwritten: { compactTo: compactTo, snapshot: true },
      snapshots: { inFlight: null },
    });
    expect(raft.snapshot).toMatchObject({ metadata: { index: 8, bytes: 5, checksum: 6 }, data: null });
    expect([raft.log.firstIndex, raft.configurations.length]).toEqual([(compactTo ?? 0) + 1, 1]);
    expect(raft.effects).toEqual([{ type: 'trace', event: { kind: 'snapshot', index: 8, origin: 'taken' } }]);
  });

  it('discards older configurations', () => {
    const raft = raftOf(8);
    raft.configurations.push(...[3, 9].map((index) => ({ index, configuration: configuration('ABC') })));
    taking.askForSnapshot(patched(raft, { snapshots: { isWanted: true } }));
    taking.handleSnapshotTaken(raft, 8, DATA);
    expect(raft.configurations.map(({ index }) => index)).toEqual([3, 9]);
  });

  it('is ignored if it is not the requested one, or if an equally new snapshot exists', () => {
    const raft = begun();
    taking.handleSnapshotTaken(raft, 7, DATA);
    taking.handleSnapshotFailed(raft, 7);
    expect(raft).toMatchObject({ snapshot: null, snapshots: { inFlight: { index: 8 }, failedIndex: 0 } });
    const installed = { metadata: metadataOf(8), data: null };
    taking.handleSnapshotTaken(patched(raft, { snapshot: installed }), 8, DATA);
    expect([raft.snapshot, raft.snapshots.inFlight, raft.effects]).toEqual([installed, null, []]);
  });
});

describe('the sender of a snapshot', () => {
  function sending(data: Uint8Array | null = DATA) {
    const raft = patched(raftOf(9, { maxAppendBytes: 3 }), {
      snapshot: { metadata: metadataOf(9), data },
    });
    const progress = createProgress(1, 0);
    sender.offerSnapshot(raft, id('B'), progress);
    const respond = (receivedBytes: number, index = 9): string[] => {
      const envelope = { from: id('B'), to: raft.id, term: 2 };
      sender.advanceSnapshot(raft, progress, { type: 'snapshotResponse', ...envelope, index, receivedBytes });
      return effectsOf(raft);
    };
    const heartbeat = (): string[] => {
      sender.resumeSnapshot(raft, id('B'), progress);
      return effectsOf(raft);
    };
    return { raft, progress, first: effectsOf(raft), answer: respond, heartbeat };
  }

  it('keeps four chunks in flight, and follows the receiver’s offset forwards and backwards', () => {
    const { first, answer } = sending();
    expect(first).toEqual(['part 0+3', 'part 3+3', 'part 6+3', 'part 9+3']);
    expect([answer(3), answer(3), answer(6, 8)]).toEqual([['part 12+3'], [], []]);
    expect(answer(21)).toEqual(['trace it acknowledges more bytes than the snapshot has']);
    expect([answer(17), answer(20)]).toEqual([['part 17+3'], []]);
    expect(answer(12)).toEqual(['part 12+3', 'part 15+3', 'part 18+2']);
  });

  it('sends chunks again only if none was acknowledged between two heartbeats', () => {
    const { answer, heartbeat } = sending(null);
    answer(15);
    expect([heartbeat(), heartbeat()]).toEqual([[], ['read 15+3', 'read 18+2']]);
    answer(20);
    expect([heartbeat(), heartbeat()]).toEqual([[], ['read 19+1']]);
  });

  it('waits longer after the last progress when more bytes are in flight', () => {
    const large = { metadata: { ...metadataOf(9), bytes: 7 * 131_072 }, data: null };
    const raft = patched(raftOf(9, { maxAppendBytes: MEBI }), { snapshot: large });
    const progress = createProgress(1, 0);
    const respond = (chunks: number, ticks: number): void => {
      const message = { from: id('B'), to: raft.id, term: 2, index: 9, receivedBytes: chunks * 131_072 };
      sender.advanceSnapshot(patched(raft, { ticks }), progress, {
        type: 'snapshotResponse',
        ...message,
      });
    };
    sender.offerSnapshot(raft, id('B'), progress);
    respond(3, 50);
    expect(progress.retryAtTick).toBe(retryTick(raft, 4 * 131_072));
    respond(5, 100);
    const expected = retryTick(raft, 2 * 131_072);
    respond(5, 150);
    expect(progress.retryAtTick).toBe(expected);
  });

  it('does not send a large snapshot until it is stored', () => {
    const raft = patched(raftOf(9), {
      snapshot: { metadata: metadataOf(9), data: null },
      unwritten: { snapshot: true },
    });
    const progress = createProgress(1, 0);
    sender.offerSnapshot(raft, id('B'), progress);
    sender.resumeSnapshot(raft, id('B'), progress);
    expect([progress.transfer, progress.probeSent, effectsOf(raft)]).toEqual([null, true, []]);
    expect(
      sender.snapshotToSend(patched(raft, { snapshot: { metadata: metadataOf(9), data: DATA } })),
    ).not.toBeNull();
  });

  it('lists the stored snapshots that members and observers are receiving', () => {
    const getting = (index: number, data: Uint8Array | null) => ({
      transfer: { snapshot: { metadata: { index }, data } },
    });
    const progress = new Map<string, object>([
      ['B', getting(5, null)],
      ['D', getting(6, DATA)],
      ['E', { transfer: null }],
    ]);
    const raft = {
      leadership: { progress },
      observers: { children: new Map([['F', getting(7, null)]]) },
    } as unknown as Raft;
    expect(sender.snapshotsInTransfer(raft)).toEqual([5, 7]);
  });

  it('includes the route in chunks sent to an observer', () => {
    const raft = raftOf(9);
    const route = { leader: id('A'), depth: 1 };
    sender.sendChunk(raft, id('F'), { metadata: metadataOf(9), data: DATA }, 0, 3, route as never);
    expect(raft.outbox).toMatchObject([{ message: { from: raft.id, to: id('F'), term: 2, route } }]);
  });
});

describe('the receiver of a snapshot', () => {
  const ENVELOPE = { type: 'snapshotRequest', from: id('A'), to: id('C'), term: 2 } as const;
  function chunk(
    raft: Raft,
    from: number,
    to: number,
    metadata = metadataOf(15),
    data: Uint8Array = DATA,
  ): string[] {
    receiver.receiveChunk(raft, { ...ENVELOPE, metadata, offset: from, part: data.subarray(from, to) });
    return effectsOf(raft);
  }
  const INSTALLED = ['restore', 'trace configuration', 'trace snapshot', 'accepted 15'];

  it('assembles a small snapshot in order, and starts over if a different one arrives', () => {
    const raft = raftOf(3, { chunkBytes: 20 });
    const responses = [
      chunk(raft, 0, 5),
      chunk(raft, 0, 5),
      chunk(raft, 9, 12),
      chunk(raft, 5, 5),
      chunk(raft, 5, 19),
    ];
    expect(responses.flat()).toEqual([5, 5, 5, 5, 19].map((bytes) => `received ${bytes} of 15`));
    expect(chunk(raft, 19, 20, metadataOf(16))).toEqual(['received 0 of 16']);
    expect([chunk(raft, 0, 20), raft.snapshots.incoming]).toEqual([INSTALLED, null]);
  });

  it('replaces all state derived from its log', () => {
    const data = Uint8Array.of(...encodeVersionOnlySnapshot(3), 1);
    const metadata = { ...metadataOf(15, data), configurationIndex: 12 };
    const raft = patched(raftOf(3), {
      logTimeMs: 5,
      membership: { isRemoved: true },
      unwritten: { compactTo: 2 },
      delivered: { bytes: 9 },
      snapshots: { inFlight: metadataOf(3) },
      disk: { writes: [{ sequence: 1, lastIndex: 10 }] },
    });
    receiver.receiveChunk(raft, { ...ENVELOPE, metadata, offset: 0, part: data });
    expect(raft).toMatchObject({
      commitIndex: 15,
      appliedIndex: 15,
      stateBytes: data.length,
      logTimeMs: 700,
      configurations: [{ index: 12, configuration: metadata.configuration }],
      delivered: { index: 15, bytes: 0, timeMs: 700 },
      disk: { durableIndex: 3, writes: [{ lastIndex: 3 }] },
      unwritten: { snapshot: true, removeFrom: 1, compactTo: null, from: 16 },
      snapshots: { inFlight: null },
      membership: { isRemoved: false },
      versions: { history: [{ index: 15, level: 3 }] },
    });
    expect([raft.log.firstIndex, raft.log.lastIndex, raft.log.lastTerm]).toEqual([16, 15, 2]);
    expect(raft.effects.slice(0, 3)).toEqual([
      { type: 'restore', snapshot: { metadata, data } },
      { type: 'trace', event: { kind: 'configuration', index: 12, configuration: metadata.configuration } },
      { type: 'trace', event: { kind: 'snapshot', index: 15, origin: 'installed' } },
    ]);
  });

  it('stays removed if the snapshot does not list it as a member, and keeps a later log time', () => {
    const raft = patched(raftOf(3), {
      logTimeMs: 900,
      membership: { isRemoved: true },
      versions: { history: [{ index: 2, level: 2 }] },
    });
    chunk(raft, 0, 20, { ...metadataOf(15), configuration: configuration('ABD') });
    expect(raft).toMatchObject({
      logTimeMs: 900,
      membership: { isRemoved: true },
      versions: { history: [] },
    });
  });

  it.each([
    ['its commit index', { index: 3, term: 2 }, 3],
    ['an index below its commit index', { index: 2, term: 1 }, 3],
    ['an entry that is already in its log', { index: 7, term: 1 }, 7],
  ])('skips a snapshot that ends at %s', (_, end, commitIndex) => {
    const raft = raftOf(3);
    chunk(raft, 0, 5);
    expect(chunk(raft, 0, 5, { ...metadataOf(1), ...end })).toEqual([`accepted ${commitIndex}`]);
    expect(raft).toMatchObject({ commitIndex, snapshot: null, snapshots: { incoming: null } });
  });

  it('rejects a snapshot that is too large, corrupt, too new, or only announces a supported version', () => {
    const raft = raftOf(3, { level: 3 });
    const sized = (bytes: number) => ({ ...metadataOf(15), bytes });
    expect(chunk(raft, 0, 5, sized(MAX_SNAPSHOT_BYTES))).toEqual(['received 5 of 15']);
    expect(chunk(raft, 0, 5, sized(MAX_SNAPSHOT_BYTES + 1))).toEqual([expect.stringContaining('too large')]);
    for (const metadata of [sized(19), { ...metadataOf(15), checksum: 1 }])
      expect(chunk(raft, 0, 20, metadata)).toEqual([expect.stringContaining('checksum'), 'received 0 of 15']);
    const notice = (clusterVersion: number) =>
      chunk(
        raft,
        0,
        20,
        metadataOf(15, encodeVersionOnlySnapshot(clusterVersion)),
        encodeVersionOnlySnapshot(clusterVersion),
      );
    expect(notice(3)).toEqual([expect.stringContaining('reads the level')]);
    expect(() => notice(4)).toThrow('newer version');
    expect(raft.snapshot).toBeNull();
  });

  it('acknowledges staged bytes once, and only those of the snapshot that it expects', () => {
    const raft = raftOf(3, { chunkBytes: 19 });
    const staged = (bytes: number, index = 15): string[] => {
      receiver.handleChunkStaged(raft, metadataOf(index), bytes);
      return effectsOf(raft);
    };
    expect([staged(5), chunk(raft, 0, 9), chunk(raft, 9, 9)]).toEqual([
      [],
      ['stagePart'],
      ['received 0 of 15'],
    ]);
    expect([staged(5, 16), staged(10), staged(9), staged(9), staged(5)]).toEqual([
      [],
      [],
      ['received 9 of 15'],
      [],
      [],
    ]);
    chunk(raft, 9, 20);
    raft.leader = null;
    expect(staged(20)).toEqual(['loadState']);
  });

  it('silently discards a corrupt staged snapshot if it knows no leader', () => {
    const raft = raftOf(3, { chunkBytes: 4 });
    const metadata = { ...metadataOf(15), checksum: 1 };
    chunk(raft, 0, 20, metadata);
    receiver.handleChunkStaged(patched(raft, { leader: null }), metadata, 20);
    expect([raft.snapshots.incoming, effectsOf(raft)]).toEqual([null, []]);
  });

  it.each<[string, number, Patch, string[]]>([
    ['installs and acknowledges it', 15, {}, INSTALLED],
    ['sends no acknowledgement if it knows no leader', 15, { leader: null }, INSTALLED.slice(0, 3)],
    ['sends no acknowledgement to itself', 15, { leader: id('C') }, INSTALLED.slice(0, 3)],
    [
      'acknowledges it without installing it if the log has caught up',
      15,
      { commitIndex: 15 },
      ['accepted 15'],
    ],
    ['ignores it if it belongs to a different snapshot', 16, {}, []],
  ])('with a loaded state %s', (_, index, state, expected) => {
    const raft = raftOf(3, { chunkBytes: 4 });
    chunk(raft, 0, 20);
    receiver.handleChunkStaged(raft, metadataOf(15), 20);
    expect(effectsOf(raft)).toContain('loadState');
    receiver.handleStateLoaded(patched(raft, state), metadataOf(index), FIRST_CLUSTER_VERSION);
    expect([effectsOf(raft), raft.snapshots.incoming === null]).toEqual([expected, index === 15]);
  });

  it('forgets a transfer exactly when its entries are committed', () => {
    const raft = raftOf(3);
    chunk(raft, 0, 5);
    const isKept = [14, 15].map((commitIndex) => {
      receiver.forgetCovered(patched(raft, { commitIndex }));
      return raft.snapshots.incoming !== null;
    });
    expect(isKept).toEqual([true, false]);
  });
});

describe('a full disk', () => {
  const taken: Input = { type: 'snapshotTaken', index: 10, data: DATA };
  const envelope = { from: id('A'), to: id('C'), term: 2 };
  const received: Input = {
    type: 'message',
    message: { type: 'snapshotRequest', ...envelope, metadata: metadataOf(15), offset: 0, part: DATA },
  };

  it.each([
    ['may omit a snapshot of the stored log', [taken], 10, true],
    ['may not omit a received snapshot', [received], 15, undefined],
    ['may not omit a received snapshot that replaces a local one', [taken, received], 15, undefined],
  ])('%s', (_, inputs, index, isOptional) => {
    const raft = patched(raftOf(10, { retainedEntries: 0 }), { snapshots: { isWanted: true } });
    step(raft, []);
    const write = step(raft, inputs).find((effect) => effect.type === 'persist');
    expect([write?.snapshot?.metadata.index, write?.isSnapshotOptional]).toEqual([index, isOptional]);
  });
});
