import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CLUSTER_VERSION } from '../../../../../src/core/common/cluster-version.ts';
import { encodeTransaction, type Instruction } from '../../../../../src/core/kv/instruction.ts';
import { ANCESTORS_KEY, MARKS } from '../../../../../src/rooms/library/contract/room-keys.ts';
import { encodeEnvelope } from '../../../../../src/core/session/envelope.ts';
import { parseAncestors } from '../../../../../src/rooms/library/contract/ancestors.ts';
import { hasOwnWrites, isBehind } from '../../../../../src/rooms/library/contract/fingerprint.ts';
import { Fingerprinter } from '../../../../../src/rooms/library/worker/copies/fingerprinter.ts';
import { lastWriteIn, MARKED_TERMS } from '../../../../../src/rooms/library/worker/copies/marks.ts';
import {
  stateOfBootstrap,
  stateOfStored,
} from '../../../../../src/rooms/library/worker/copies/replica-state.ts';
import { successorStateOf } from '../../../../../src/rooms/library/worker/copies/successor-state.ts';
import { createState } from '../../../../../src/node/replica/replica.ts';

const fingerprinter = new Fingerprinter({
  sha256: (data) => Promise.resolve(new Uint8Array(createHash('sha256').update(data).digest()).buffer),
  inShortTasks: (items, work) => {
    for (const item of items) work(item);
    return Promise.resolve();
  },
});
let count = 0;

class Room {
  state = { ...createState(), index: 1, term: 0 };

  static create(): Room {
    const room = new Room();
    room.state.machine.upgrade(CLUSTER_VERSION, 1);
    return room.elect();
  }

  get keys(): string[] {
    return Array.from(this.state.values.entries(), ([key]) => key).filter((key) => key.startsWith('k'));
  }

  apply(instruction: Instruction): this {
    this.state.index += 1;
    const at = { clusterVersion: CLUSTER_VERSION, revision: this.state.index, hasSession: () => true };
    this.state.values.apply(encodeTransaction([instruction]), at);
    return this;
  }

  put(key = `k${(count += 1)}`, val: string | null = 'x'): this {
    return this.apply({ op: 'SET', key, val });
  }

  elect(): this {
    const term = (this.state.term += 1);
    return this.put(`${MARKS}${term % MARKED_TERMS}`, `${term} ${(count += 1)}`);
  }

  /** A successor, or with `isCopy` the room of a copied browser. */
  async split(isCopy = false): Promise<Room> {
    const { machine, values, index, term } = this.state;
    const source = {
      index,
      term,
      timeMs: 0,
      data: machine.snapshot(),
      lastWrite: values.lastWrite,
      registers: [],
    };
    const { state } = await successorStateOf(
      source,
      { secret: 's', id: String((count += 1)) },
      fingerprinter,
    );
    return Object.assign(new Room(), { state: stateOfBootstrap(isCopy ? source : state) }).elect();
  }
}

async function compare(one: Room, other: Room, test = hasOwnWrites): Promise<boolean[]> {
  const first = await fingerprinter.take(one.state);
  const second = await fingerprinter.take(other.state);
  return [test(first, second), test(second, first)];
}

describe('a replica', () => {
  it('has divergent writes if and only if it has a key that the other lacks, in rooms that only add keys', async () => {
    const steps = fc.array(fc.tuple(fc.nat(), fc.constantFrom('put', 'elect', 'presence', 'anew', 'copy')), {
      size: 'medium',
      maxLength: 20,
    });
    await fc.assert(
      fc.asyncProperty(steps, async (all) => {
        const rooms = [Room.create()];
        for (const [at, step] of all) {
          const room = rooms[at % rooms.length] ?? expect.unreachable();
          if (step === 'presence') room.apply({ op: 'OWN', key: 'here', val: String(at), owner: 1 });
          else if (step === 'put' || step === 'elect') room[step]();
          else rooms.push(await room.split(step === 'copy'));
        }
        const lacks = (one: Room, other: Room) => one.keys.some((key) => !other.keys.includes(key));
        for (const one of rooms)
          for (const other of rooms) {
            expect((await compare(one, other))[0]).toBe(lacks(one, other));
            expect((await compare(one, other, isBehind))[0]).toBe(lacks(other, one) && !lacks(one, other));
          }
      }),
      { seed: 1, numRuns: 60 },
    );
  });

  it('has no divergent writes if it has undone its writes since the fork, on either side', async () => {
    for (const undoes of [0, 1]) {
      const old = Room.create().put();
      const sides = [old, await old.split()] as const;
      sides[undoes]?.put('k').put('k', null);
      sides[1 - undoes]?.put();
      expect(await compare(...sides)).toEqual([undoes === 1, undoes === 0]);
    }
  });

  it('has divergent writes if a deletion restores a state from before the fork', async () => {
    const first = (await Room.create().put().split()).put('link');
    const second = await first.split();
    expect(await compare(first.put('link', null), second)).toEqual([true, false]);
  });

  it('has no divergent writes if both sides wrote the same data in a different order, at any size', async () => {
    const large = 'x'.repeat(600_000);
    const old = Room.create();
    const next = await old.split();
    for (const key of 'abc') old.put(key, large);
    for (const key of 'cba') next.put(key, large);
    expect(await compare(old, next)).toEqual([false, false]);
    expect(await compare(old.put('a', `y${large.slice(1)}`), next)).toEqual([true, true]);
  });
});

it('an unused successor is behind even if the old room has forgotten all common leaders', async () => {
  const old = Room.create().put();
  const next = await old.split();
  for (let left = MARKED_TERMS; left > 0; left -= 1) old.elect();
  expect(await compare(old.put(), next, isBehind)).toEqual([false, true]);
  expect(await compare(old, next.put(), isBehind)).toEqual([false, false]);
});

it.each<[Instruction[], number]>([
  [[{ op: 'OWN', key: 'stored', val: 'x', owner: 1 }], 1],
  [[{ op: 'SET', key: 'stored', val: null }], 1],
  [
    [
      { op: 'OWN', key: 'new', val: 'x', owner: 1 },
      { op: 'SET', key: 'new', val: null },
    ],
    0,
  ],
  [
    [
      { op: 'SET', key: 'new', val: 'x' },
      { op: 'OWN', key: 'new', val: 'x', owner: 1 },
    ],
    2,
  ],
  [
    [
      { op: 'DELETE_PREFIX', key: 's' },
      { op: 'ASSERT', key: 'stored', val: null },
    ],
    1,
  ],
])('the last write among the unapplied entries %j is entry %i', (instructions, index) => {
  const entries = instructions.map((instruction, at) => {
    const command = encodeEnvelope({ kind: 'plain', command: encodeTransaction([instruction]) });
    return { index: at + 1, term: 1, payload: { kind: 'command', command, timeMs: 0 } } as const;
  });
  expect(lastWriteIn(entries, Room.create().put('stored').state.values)).toBe(index);
});

it('a state can return its digest for each recent revision', async () => {
  const writes = fc.array(fc.tuple(fc.constantFrom('a', 'b', `${MARKS}9`), fc.constantFrom('1', '2', null)));
  await fc.assert(
    fc.asyncProperty(writes, async (all) => {
      const room = Room.create();
      const digests = new Map<number, string | null>([[0, null]]);
      for (const [key, value] of all)
        digests.set(room.put(key, value).state.index, await fingerprinter.digestOf(room.state.values));
      for (const [revision, digest] of digests)
        expect(await fingerprinter.digestAt(room.state.values, revision)).toBe(digest);
    }),
    { seed: 1 },
  );
});

it('a successor stores its base with the checksum that 1.0.0 requires', async () => {
  const { state } = await Room.create().split();
  expect(parseAncestors(state.values.get(ANCESTORS_KEY))).toMatchObject([
    { secret: 's', base: { lastTerm: 1, lastIndex: 2, checksum: 0 } },
  ]);
});

it('an empty replica has no divergent writes', async () => {
  const state = stateOfStored({
    stored: { hardState: null, snapshot: null, entries: [] },
    state: createState(),
  });
  expect(await compare(Object.assign(new Room(), { state }), Room.create().put())).toEqual([false, true]);
});
