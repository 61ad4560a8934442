import { getEventListeners } from 'node:events';
import { expect, it } from 'vitest';
import { TEXT } from '../../../../../src/tab/api/codec.ts';
import { instructionsOf } from '../../../../../src/tab/data/writes/instructions.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const LIMITS = { keyBytes: 4, valueBytes: 4, transactionInstructions: 3 };
const encode = (transaction: object): unknown => instructionsOf(transaction, TEXT, LIMITS);
const DELETE = { delete: 'k' };

it.each<[object, RegExp]>([
  [{ if: {} }, /expected lists/],
  [{ then: {} }, /expected lists/],
  [{ else: {} }, /expected lists/],
  [{ if: [], else: [] }, /at least one/],
  [{ then: [DELETE, DELETE], else: [DELETE, DELETE] }, /at most 3 conditions and changes, received 4/],
  [{ if: [{ key: 'k' }] }, /each condition/],
  [{ if: [{ key: 'k', value: 'v', version: 1 }] }, /each condition/],
  [{ if: [{ key: 'k', token: 1 }] }, /each condition/],
  [{ if: [{ lock: 'job', version: 1 }] }, /each condition/],
  [{ if: [{ lock: 'job', key: 'k', token: 1 }] }, /each condition/],
  [{ if: [{ version: 1 }] }, /each condition/],
  [{ if: [{ lock: 7, token: 1 }] }, /^lock: expected/],
  [{ if: [{ key: 'k', revision: -1 }] }, /^revision: .* received -1/],
  [{ if: [{ key: 'k', version: 0.5 }] }, /^version: .* received 0.5/],
  [{ if: [{ key: 'k', value: undefined }] }, /"k", received undefined/],
  [{ if: [{ key: 'k', value: 'large' }] }, /^value: expected at most 4 bytes/],
  [{ then: [{}] }, /each change/],
  [{ then: [{ put: 'k', value: 'v', delete: 'k' }] }, /each change/],
  [{ then: [{ deletePrefix: 7 }] }, /prefix to delete/],
  [{ then: [{ deletePrefix: 'k', delete: 'k' }] }, /prefix to delete/],
  [{ then: [{ deletePrefix: 'large' }] }, /^key: expected at most 4 bytes/],
  [{ then: [{ put: 'k', value: null }] }, /delete removes a key/],
  [{ then: [{ put: 'k' }] }, /received undefined/],
  [{ then: [{ put: 'k', value: 7 }] }, /"k", received number/],
  [{ then: [{ put: 'k', value: '\ud800' }] }, /surrogate/],
  [{ then: [{ put: 'k', value: 'v', ephemeral: 1 }] }, /^ephemeral: .* received number/],
  [{ then: [DELETE], else: [{ delete: '' }] }, /^instruction 2: key: /],
])('the transaction %j is invalid', (transaction, message) => {
  expect(() => encode(transaction)).toThrow(message);
});

it.each([
  { else: [DELETE] },
  { if: [{ key: 'k', revision: 0 }], then: [DELETE], else: [{ deletePrefix: '' }] },
  { if: [{ lock: 'a name beyond the limit of keys', token: 1 }] },
  { then: [{ put: 'k', value: '', ephemeral: false }] },
])('the transaction %j is valid', (transaction) => {
  expect(() => encode(transaction)).not.toThrow();
});

it(
  'each call rejects a wrong argument or an unknown option as `invalid`, and names it',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    const TYPO = { typo: 1 } as never;
    const calls: [() => unknown, string][] = [
      [() => cluster.get(''), 'key:'],
      [() => cluster.get('k', TYPO), 'typo'],
      [() => cluster.get('k', { consistency: 'any' as never }), 'consistency:'],
      ...[0, 3_600_001, '5'].map((timeoutMs): [() => unknown, string] => [
        () => cluster.get('k', { timeoutMs } as never),
        'timeoutMs:',
      ]),
      [() => cluster.entries({}, TYPO), 'typo'],
      [() => cluster.entries(TYPO), 'typo'],
      [() => cluster.entries({ limit: 0 }), 'limit:'],
      [() => cluster.entries({ limit: 1.5 }), 'limit:'],
      [() => cluster.put('k', 'v', TYPO), 'typo'],
      [() => cluster.delete(null as never), 'key:'],
      [() => cluster.delete(TYPO), 'typo'],
      [() => cluster.delete('k', TYPO), 'typo'],
      [() => cluster.transact(TYPO), 'typo'],
      [() => cluster.update('k', TYPO), 'update: expected a function'],
      [() => cluster.update('k', () => 'v', TYPO), 'typo'],
      [() => cluster.runTransaction(TYPO), 'runTransaction: expected a function'],
      [() => cluster.runTransaction((tx) => tx.get('')), 'key:'],
      [() => cluster.runTransaction((tx) => tx.put('k', 'v', TYPO)), 'typo'],
      [async () => (await cluster.runTransaction((tx) => tx)).delete('k'), 'has ended'],
      [() => cluster.watch(TYPO), 'typo'],
      [() => cluster.watch({ key: 'k' }, TYPO), 'typo'],
      [() => cluster.watch({ key: 'k', prefix: '' } as never), 'not both'],
      [() => cluster.watch({ key: '' }), 'key:'],
      ...[0, 1.5].map((from): [() => unknown, string] => [() => cluster.watch({ key: 'k', from }), 'from:']),
    ];
    for (const [call, named] of calls)
      await expect(Promise.resolve().then(call), String(call)).rejects.toMatchObject({
        code: 'invalid',
        outcome: 'failed',
        message: expect.stringContaining(named) as unknown,
      });
    expect(await cluster.get('k', { timeoutMs: 3_600_000 })).toBeNull();
  }),
);

it.each([
  [null, 'null'],
  ['a path', 'string'],
])('a cluster is not created from %s', (from, received) =>
  inTabs(async (tabs) => {
    const creating = tabs.openTab().createCluster({ app: 'test', from: from as never });
    await expect(creating).rejects.toThrow(`from: expected a Blob or a File, received ${received}`);
  })(),
);

it(
  'a call that has ended leaves no listener on its signal',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    const { signal } = new AbortController();
    await cluster.update('k', () => 'v', { signal });
    await cluster.locks.request('job', { signal }, () => undefined);
    await cluster.watch({ key: 'k' }, { signal }).return?.();
    await cluster.ready({ signal });
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  }),
);

it(
  'a transaction whose callback hangs times out after 30 seconds, and unblocks the next update',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    await cluster.ready();
    const began = tabs.time.now;
    const stuck = cluster.update('k', () => new Promise<never>(() => undefined));
    const next = cluster.update('k', () => 'next', { timeoutMs: 60_000 });
    await expect(stuck).rejects.toMatchObject({ code: 'timed-out', outcome: 'failed' });
    expect([tabs.time.now - began, (await next).value]).toEqual([30_000, 'next']);
  }),
);
