import fc from 'fast-check';
import { expect, it } from 'vitest';
import { encoded, Reader } from '../../../../src/core/common/bytes.ts';
import { entryBytes } from '../../../../src/core/kv/item.ts';
import { LockTable, type LockRequest, type LockParameters } from '../../../../src/core/kv/locks.ts';
import { OwnerIndex } from '../../../../src/core/kv/owner-index.ts';

const NAMES = ['b', 'a'];
const OWNERS = [1, 2, 3];
const PLAIN = { owner: 1, mode: 'exclusive', ifAvailable: false, steal: false } as const;

type Queued = { -readonly [K in keyof LockRequest]: LockRequest[K] } & { name: string };

/** The Web Locks algorithm, on one list of requests. */
class Model {
  requests: Queued[] = [];

  of(name: string): Queued[] {
    return this.requests.filter((request) => request.name === name);
  }

  request(name: string, { owner, mode, ifAvailable, steal }: LockParameters, id: number): void {
    const request = { name, id, owner, mode, token: null };
    if (steal)
      this.requests = [request, ...this.requests.filter((each) => each.name !== name || each.token === null)];
    else this.requests.push(request);
    this.remove(() => false, id);
    if (ifAvailable) this.remove((each) => each.id === id && each.token === null, id);
  }

  remove(isGone: (request: Queued) => boolean, revision: number): void {
    this.requests = this.requests.filter((request) => !isGone(request));
    for (const queue of NAMES.map((name) => this.of(name)))
      for (const [at, request] of queue.entries())
        if (at === 0 || queue.slice(0, at + 1).every(({ mode }) => mode === 'shared'))
          request.token ??= revision;
  }
}

const bytesOf = (table: LockTable) => encoded((writer) => table.snapshot(writer));

const step = fc.record({
  act: fc.constantFrom(
    'wait',
    'wait',
    'wait',
    'ifAvailable',
    'steal',
    'release',
    'release',
    'end',
    'restore',
  ),
  name: fc.constantFrom(...NAMES),
  owner: fc.constantFrom(...OWNERS),
  mode: fc.constantFrom('exclusive' as const, 'shared' as const),
  pick: fc.nat(),
});

it('the lock table matches a plain list, even after a snapshot replaces its state', () => {
  const property = fc.property(fc.array(step, { minLength: 25 }), (steps) => {
    const model = new Model();
    let table = new LockTable();
    for (const [at, { act, name, owner, mode, pick }] of steps.entries()) {
      const revision = at + 1;
      if (act === 'release') {
        const { id = 0 } = model.of(name)[pick % 4] ?? {};
        table.release(name, id, revision);
        model.remove((request) => request.id === id, revision);
      } else if (act === 'end') {
        const names = NAMES.filter((each) => model.of(each).some((request) => request.owner === owner));
        expect(table.releaseAllOf([owner], revision).map(([each]) => each)).toEqual(names.sort());
        model.remove((request) => request.owner === owner, revision);
      } else if (act === 'restore') {
        const bytes = bytesOf(table);
        table = new LockTable();
        table.request('replaced', { ...PLAIN, owner }, 1);
        table.restore(new Reader(bytes));
      } else {
        const wish = {
          owner,
          mode: act === 'steal' ? 'exclusive' : mode,
          ifAvailable: act === 'ifAvailable',
          steal: act === 'steal',
        };
        table.request(name, wish, revision);
        model.request(name, wish, revision);
      }
      const queues = [...table.queues()].flatMap(([each, queue]) =>
        queue.map((request) => ({ name: each, ...request })),
      );
      const used = NAMES.filter((each) => model.of(each).length > 0);
      expect({
        queues: NAMES.map((each) => queues.filter((request) => request.name === each)),
        names: [...table.queues()].map(([each]) => each).sort(),
        owners: [...table.owners.owners()].sort(),
        isOwner: table.owners.has(owner),
        isHeld: table.isHeld(name, revision),
        bytes: table.bytes,
      }).toEqual({
        queues: NAMES.map((each) => model.of(each)),
        names: used.sort(),
        owners: OWNERS.filter((each) => model.requests.some((request) => request.owner === each)),
        isOwner: model.requests.some((request) => request.owner === owner),
        isHeld: model.of(name).some(({ token }) => token === revision),
        bytes: model.requests.length * entryBytes('a', ''),
      });
    }
  });
  fc.assert(property, { numRuns: 40, endOnFailure: true });
});

it('the lock table reports a refused request, so that its tab learns of the refusal', () => {
  const table = new LockTable();
  table.request('a', PLAIN, 1);
  expect([table.request('a', { ...PLAIN, ifAvailable: true }, 2), table.find('a', 2)]).toEqual([
    [2],
    undefined,
  ]);
});

it('the lock table finds a transaction’s second request for a lock until it is released', () => {
  const table = new LockTable();
  table.request('a', PLAIN, 1);
  table.request('a', PLAIN, 1);
  table.request('a', { ...PLAIN, steal: true }, 2);
  expect(table.find('a', 1)).toMatchObject({ id: 1, token: null });
  table.release('a', 1, 3);
  expect([table.find('a', 1), table.queueOf('a').map(({ id }) => id)]).toEqual([undefined, [2]]);
});

it('the lock table is full at 65,536 requests, even after a restore', () => {
  const table = new LockTable();
  for (let id = 1; id < 65_536; id += 1) table.request(`lock ${id}`, PLAIN, id);
  expect(table.isFull).toBe(false);
  table.restore(new Reader(bytesOf(table)));
  expect(table.isFull).toBe(false);
  table.request('last', PLAIN, 65_536);
  expect(table.isFull).toBe(true);
});

it.each([
  ['an unknown mode', [1, 1, 97, 1, 5, 1, 2, 0], 'no known mode'],
  ['too many locks', [0x81, 0x80, 0x04], '65536'],
  ['too many requests', [1, 1, 97, 0x81, 0x80, 0x04], '65536'],
])('a snapshot with %s is rejected', (_, bytes, reason) => {
  const padded = new Uint8Array(70_000);
  padded.set(bytes);
  expect(() => new LockTable().restore(new Reader(padded))).toThrow(reason);
});

it('the owner index keeps a name until it has been removed as often as it was added', () => {
  const index = new OwnerIndex();
  for (const name of ['a', 'a', 'b', 'b']) index.add(1, name);
  index.remove(2, 'a');
  index.remove(1, 'c');
  const left = ['a', 'a', 'b', 'b'].map((name) => {
    index.remove(1, name);
    return index.namesOf([1, 2]).join();
  });
  expect([left, index.has(1)]).toEqual([['a,b', 'b', 'b', ''], false]);
});
