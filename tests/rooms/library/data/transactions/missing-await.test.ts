import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { withActions, type ActionScope } from '../../../../../src/rooms/library/actions/index.ts';
import { createTestNetwork } from '../../../../../src/rooms/test-kits/index.ts';

type Tx = Pick<ActionScope<string>, 'get' | 'entries' | 'put' | 'delete'>;
/** Starts work without awaiting it. */
type Forget = (work: Promise<unknown>) => void;
type Body = (tx: Tx, forget: Forget) => unknown;

const MISSING_AWAIT = 'Is an `await` missing?';

/** Reads the keys in turn, and then writes. Each result is delayed, as if by deeply nested async functions. */
async function sell(tx: Tx, ...keys: string[]): Promise<void> {
  for (const key of keys) {
    await tx.get(key);
    for (let depth = 0; depth < 2000; depth += 1) await Promise.resolve();
  }
  tx.put('stock', 'sold');
}

async function afterMicrotasks(count: number): Promise<void> {
  for (let left = count; left > 0; left -= 1) await Promise.resolve();
}

/** Reads through `depth` async functions, each of which delays the result by a few microtasks. */
async function readNested(tx: Tx, key: string, depth: number): Promise<unknown> {
  return depth === 0 ? tx.get(key) : readNested(tx, key, depth - 1).then((entry) => Promise.resolve(entry));
}

/** Opens a follower that cannot decode the key `bad`. `run` writes `paid` there, and then calls `body`. */
async function setUp(kind: string, body: Body) {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const options = { app: 'test', signaling: '/signaling' };
  const first = await network.openTab().openCluster(options);
  await first.put('bad', 'too long');
  const { invitation } = first;
  const schemas = { '': z.string().max(4) };
  const room = (await network
    .openTab()
    .openCluster({ ...options, invitation, schemas })) as unknown as typeof first;
  const strayErrors: string[] = [];
  function buy(tx: Tx): unknown {
    tx.put('paid', 'yes');
    return body(tx, (work) => void work.catch((error: unknown) => strayErrors.push(String(error))));
  }
  const app = withActions(room, { version: 1, actions: { buy } });
  const view = app.live({ prefix: '' });
  await room.put('stock', 'free');
  await network.until(() => view.getSnapshot().loaded);
  const predicted = new Set<string>();
  view.subscribe(({ entries, pending }) => {
    if (pending) predicted.add(entries.map(({ value }) => value).join());
  });
  const run = () => (kind === 'transaction' ? room.runTransaction(buy) : app.run('buy'));
  const stored = async () => (await room.entries({ from: 'paid' })).map(({ value }) => value).join();
  return { network, view, run, stored, predicted, strayErrors };
}

describe.each(['transaction', 'predicted action'])('a %s', (kind) => {
  it.each<[string, Body, string]>([
    ['a put', (tx, forget) => forget(sell(tx, 'stock')), MISSING_AWAIT],
    ['a put after reading its own write', (tx, forget) => forget(sell(tx, 'paid')), MISSING_AWAIT],
    ['more reads and a put', (tx, forget) => forget(sell(tx, 'a', 'b', 'c', 'd')), MISSING_AWAIT],
    [
      'a delete',
      (tx, forget) => forget(tx.entries({ prefix: 's' }).then(() => tx.delete('stock'))),
      MISSING_AWAIT,
    ],
    [
      'a put, just after an awaited read',
      async (tx, forget) => {
        forget(Promise.all([readNested(tx, 'paid', 0)]).then(() => sell(tx)));
        await tx.get('paid');
      },
      MISSING_AWAIT,
    ],
    ['an error instead of a put', (tx, forget) => forget(sell(tx, 'bad')), '"bad"'],
    ['another read that fails', (tx, forget) => forget(sell(tx, 'a', 'bad')), '"bad"'],
    [
      'an error that passes through an empty catch()',
      (tx, forget) =>
        forget(
          tx
            .get('bad')
            .catch()
            .then(() => sell(tx)),
        ),
      '"bad"',
    ],
  ])('fails atomically if a pending read leads to %s', async (_, body, message) => {
    const { run, stored, predicted } = await setUp(kind, body);
    const running = run();
    await expect(running).rejects.toThrow(message);
    const code = message === MISSING_AWAIT ? 'invalid' : 'undecodable';
    await expect(running).rejects.toMatchObject({ code, outcome: 'failed' });
    expect([await stored(), [...predicted]]).toEqual(['free', []]);
  });

  it('fails atomically if nested functions write after a read that resolves with an awaited one', async () => {
    const { run, stored, view } = await setUp(kind, async (tx, forget) => {
      forget(readNested(tx, 'stock', 10).then(() => sell(tx)));
      await tx.get('price');
    });
    await expect(run()).rejects.toThrow(MISSING_AWAIT);
    expect([await stored(), view.getSnapshot().entries]).toMatchObject(['free', [{ value: 'free' }]]);
  });

  it.each([0, 5, 40, 5000].flatMap((steps) => [[steps, 0] as const, [steps, 1] as const]))(
    'commits all writes or none if unawaited code takes %i microtasks, after %i awaited reads',
    async (steps, reads) => {
      const { run, stored } = await setUp(kind, async (tx, forget) => {
        if (reads > 0) await tx.get('price');
        forget(afterMicrotasks(steps).then(() => tx.put('stock', 'sold')));
      });
      for (let round = 0; round < 2; round += 1) {
        const expected = await run().then(
          () => 'yes,sold',
          () => 'free',
        );
        expect(await stored()).toBe(expected);
      }
    },
  );

  it.each<[string, Body]>([
    [
      'a check that throws',
      (tx, forget) => forget(tx.get('host').then(() => Promise.reject(new Error('No.')))),
    ],
    ['a continuation that only reads', (tx, forget) => forget(tx.get('a').then(() => tx.get('b')))],
    ['a read that starts late', (tx, forget) => forget(afterMicrotasks(20).then(() => tx.get('a')))],
    ['the loser of Promise.race()', (tx) => Promise.race([tx.get('a'), tx.get('b').then(() => tx.get('c'))])],
  ])('fails with its name if it returns during %s', async (_, body) => {
    const { run, stored, view } = await setUp(kind, body);
    const subject = kind === 'transaction' ? 'A transaction' : 'The action "buy"';
    const message: unknown = expect.stringMatching(`^${subject} returned while .*\`await\` missing`);
    await expect(run()).rejects.toMatchObject({ code: 'invalid', outcome: 'failed', message });
    expect([await stored(), view.getSnapshot().entries]).toMatchObject(['free', [{ value: 'free' }]]);
  });

  it.each(['paid', 'stock'])(
    'fails atomically if a put follows a read of %s that resolves with an awaited read',
    async (key) => {
      const { run, stored, view } = await setUp(kind, async (tx, forget) => {
        forget(sell(tx, key));
        await tx.get(key);
      });
      await expect(run()).rejects.toThrow(MISSING_AWAIT);
      expect([await stored(), view.getSnapshot().entries]).toMatchObject(['free', [{ value: 'free' }]]);
    },
  );

  it('never commits half of its writes, however soon after a cached read it returns', async () => {
    let delay = 0;
    const { run, stored, predicted } = await setUp(kind, async (tx, forget) => {
      forget(readNested(tx, 'paid', 4).then(() => sell(tx)));
      for (let left = delay; left > 0; left -= 1) await Promise.resolve();
    });
    const outcomes = new Set<string>();
    let halfPredictions = 0;
    for (; delay < 40; delay += 1) {
      predicted.clear();
      const outcome = await run().then(
        () => 'committed',
        () => 'failed',
      );
      if (predicted.has('yes,free')) halfPredictions += 1;
      outcomes.add(`${outcome} ${await stored()}`);
    }
    expect([...outcomes]).toEqual(['failed free', 'committed yes,sold']);
    // The first late call reveals the missing `await`, and later predictions wait for a task.
    expect(halfPredictions).toBeLessThanOrEqual(1);
  });

  it.each<[string, Body]>([
    ['an unused read', (tx) => void tx.get('stock')],
    ['an unused read that fails', (tx) => void tx.get('bad')],
    ['an unused range read whose error is caught', (tx) => void tx.entries().catch(() => null)],
    ['concurrent reads that it awaits', (tx) => Promise.all([tx.get('a'), readNested(tx, 'b', 3)])],
    [
      'a failed read that it has handled',
      async (tx) => {
        await Promise.allSettled([tx.get('bad'), tx.get('a')]);
      },
    ],
  ])('commits despite %s', async (_, body) => {
    const { run, stored, predicted, strayErrors } = await setUp(kind, body);
    await run();
    expect([await stored(), strayErrors]).toEqual(['yes,free', []]);
    expect([...predicted]).toEqual(kind === 'transaction' ? [] : ['yes,free']);
  });

  it('throws on a write made after waiting for a timer, and explains the cause', async () => {
    const { network, run, stored, strayErrors } = await setUp(kind, (tx, forget): void =>
      forget(network.sleep(100).then(() => sell(tx))),
    );
    await run();
    await network.sleep(200);
    expect([await stored(), ...new Set(strayErrors)]).toEqual([
      'yes,free',
      expect.stringContaining(MISSING_AWAIT),
    ]);
  });
});

it.each<[string, Body]>([
  ['awaits concurrent reads', (tx) => Promise.all([tx.get('a'), tx.get('b')])],
  ['has an unused read', (tx) => void tx.get('a')],
])('an action that %s is predicted in the same task as its call', async (_, body) => {
  const { run, predicted } = await setUp('action', body);
  const running = run();
  for (let left = 1000; left > 0 && predicted.size === 0; left -= 1) await Promise.resolve();
  expect([...predicted]).toEqual(['yes,free']);
  await running;
});

it('a partial prediction of an action is rolled back immediately, without waiting for the executor', async () => {
  const { network, run, view } = await setUp('action', (tx, forget) =>
    forget(afterMicrotasks(50).then(() => tx.put('stock', 'sold'))),
  );
  await network.hold({});
  run().catch(() => undefined);
  await network.sleep(5);
  expect(view.getSnapshot().entries).toMatchObject([{ key: 'stock', value: 'free' }]);
});
