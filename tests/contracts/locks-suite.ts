import { expect, it } from 'vitest';
import type { Lock, LockManager, LockOptions } from '../../src/tab/api/types.ts';
import { Holder } from '../support/lock-holder.ts';

// The Web Locks specification, as claims. `navigator.locks` passes the same suite, so the claims are its behaviour.

export interface LockSubject {
  readonly isNative: boolean;
  /** Runs one test. `other` has the same locks, in another tab where the subject has one. */
  run(test: (locks: LockManager, other: LockManager) => Promise<void>): Promise<void>;
}

interface Rig {
  readonly locks: LockManager;
  readonly other: LockManager;
  readonly name: string;
  readonly hold: (options?: LockOptions) => Holder;
  /** `request` without its types. */
  readonly request: (...given: unknown[]) => Promise<unknown>;
  /** The modes of the holders, and then of the requests that wait. */
  readonly queue: () => Promise<string>;
}

const SHARED = { mode: 'shared' } as const;
const IF_AVAILABLE = { ifAvailable: true } as const;
const STEAL = { steal: true } as const;
const ABORTED = { name: 'AbortError' };
const modeOf = (lock: Lock | null) => lock?.mode ?? null;

export function locksSuite(subject: LockSubject): void {
  const claim = (title: string, test: (rig: Rig) => Promise<void>): void =>
    it(title, () =>
      subject.run(async (locks, other) => {
        const holders: Holder[] = [];
        const rig: Rig = {
          locks,
          other,
          name: title,
          hold(options) {
            const holder = new Holder(locks, options, title);
            holders.push(holder);
            return holder;
          },
          request: (...given) => locks.request(...(given as Parameters<LockManager['request']>)),
          async queue() {
            const { held, pending } = await locks.query();
            return [held, pending]
              .map((list) =>
                list
                  .filter(({ name }) => name === title)
                  .map(({ mode }) => mode)
                  .join(),
              )
              .join('|');
          },
        };
        await test(rig);
        await Promise.all(holders.map((holder) => holder.release()));
        for (const { calls } of holders) expect(calls.length).toBeLessThanOrEqual(1);
        // No test leaves its lock behind.
        await locks.request(title, modeOf);
      }),
    );

  // ── Arguments

  const names = {
    empty: '',
    'a number': 42,
    null: null,
    undefined: undefined,
    'an object': { toString: () => 'desk' },
    long: 'x'.repeat(5000),
    'with NUL': 'a\0b',
    'half a surrogate pair': '\ud800',
    'a swapped surrogate pair': '\udc00\ud800',
    'a noncharacter': '\uffff"',
    'a byte-order mark': '\ufeffa',
    JSON: 'x"y"',
    '__proto__ itself': '__proto__',
  };
  for (const [what, name] of Object.entries(names))
    claim(`a name may be ${what}`, async ({ request, locks }) => {
      await request(name, async (lock: Lock) => {
        expect(lock.name).toBe(String(name));
        // Chromium's query replaces half of a surrogate pair.
        if (!subject.isNative || !what.includes('surrogate'))
          expect((await locks.query()).held.map((held) => held.name)).toContain(String(name));
      });
    });

  claim('similar names are different locks', async ({ locks }) => {
    const found = await locks.request('é', () =>
      Promise.all(['É', 'e\u0301', 'é '].map((name) => locks.request(name, IF_AVAILABLE, Boolean))),
    );
    expect(found).toEqual([true, true, true]);
  });

  const accepted: [string, unknown, string][] = [
    ['undefined', undefined, 'exclusive'],
    ['null', null, 'exclusive'],
    ['empty', {}, 'exclusive'],
    ['unknown', { label: 'mine' }, 'exclusive'],
    [
      'all undefined',
      { mode: undefined, steal: undefined, ifAvailable: undefined, signal: undefined },
      'exclusive',
    ],
    ['inherited', Object.create(SHARED), 'shared'],
    ['a mode that converts to a string', { mode: ['shared'] }, 'shared'],
    ['falsy', { steal: 0, ifAvailable: '', signal: new AbortController().signal }, 'exclusive'],
  ];
  for (const [what, options, mode] of accepted)
    claim(`options may be ${what}`, async ({ request, name }) =>
      expect(await request(name, options, modeOf)).toBe(mode),
    );

  claim('truthy options count as true', async ({ request, name, hold }) => {
    const holder = hold();
    await holder.granted;
    expect(await request(name, { ifAvailable: 1 }, modeOf)).toBeNull();
    expect(await request(name, { steal: 'yes' }, modeOf)).toBe('exclusive');
  });

  const { signal } = new AbortController();
  const rejected: [string, unknown[], string][] = [
    ['no arguments', [], 'TypeError'],
    ['no callback', ['a'], 'TypeError'],
    ['options without a callback', ['a', {}], 'TypeError'],
    ['a string as callback', ['a', {}, 'run'], 'TypeError'],
    ['a symbol as name', [Symbol(), modeOf], 'TypeError'],
    ['an unknown mode', ['a', { mode: 'both' }, modeOf], 'TypeError'],
    ['null as mode', ['a', { mode: null }, modeOf], 'TypeError'],
    ['steal with ifAvailable', ['a', { ...STEAL, ...IF_AVAILABLE }, modeOf], 'NotSupportedError'],
    ['a shared steal', ['a', { ...STEAL, ...SHARED }, modeOf], 'NotSupportedError'],
    ['a signal with steal', ['a', { ...STEAL, signal }, modeOf], 'NotSupportedError'],
    ['a signal with ifAvailable', ['a', { ...IF_AVAILABLE, signal }, modeOf], 'NotSupportedError'],
  ];
  for (const [what, given, name] of rejected)
    claim(`a request rejects ${what}`, ({ request }) =>
      expect(request(...given)).rejects.toMatchObject(
        subject.isNative ? { name } : { name: 'ClusterError', code: 'invalid' },
      ),
    );

  claim('a request rejects a signal that is none', ({ request }) =>
    expect(request('a', { signal: {} }, modeOf)).rejects.toMatchObject({
      name: 'TypeError',
      message: expect.stringContaining('AbortSignal') as string,
    }),
  );

  // The manual lists these differences.
  const lenient: [string, unknown[]][] = [
    ['a leading hyphen', ['-a', modeOf]],
    ['null as signal', ['a', { signal: null }, modeOf]],
    ['a number as options', ['a', 5, modeOf]],
    ['an argument after the callback', ['a', modeOf, 5]],
  ];
  for (const [what, given] of lenient)
    claim(`only the cluster accepts ${what}`, async ({ request }) =>
      expect(await request(...given).catch(() => null)).toBe(subject.isNative ? null : 'exclusive'),
    );

  // ── The callback

  claim('the callback runs later, and without this', async ({ locks, name }) => {
    const seen: unknown[] = [];
    const result = locks.request(name, function (this: unknown) {
      seen.push(this);
    });
    expect(seen).toEqual([]);
    await result;
    expect(seen).toEqual([undefined]);
  });

  const error = new Error('of the callback');
  const callbacks: [string, () => unknown, object][] = [
    ['a value', () => 7, { value: 7 }],
    ['a promise', () => Promise.resolve(7), { value: 7 }],
    ['a thenable', () => ({ then: (resolve: (value: number) => void) => resolve(7) }), { value: 7 }],
    [
      'an exception',
      () => {
        throw error;
      },
      { reason: error },
    ],
    ['a rejection', () => Promise.reject(error), { reason: error }],
  ];
  for (const [what, callback, outcome] of callbacks) {
    claim(`${what} of the callback settles the request`, async ({ locks, name }) =>
      expect(await Promise.allSettled([locks.request(name, callback)])).toMatchObject([outcome]),
    );
    claim(`${what} of the callback settles a request that got no lock`, async ({ locks, name, hold }) => {
      hold();
      expect(await Promise.allSettled([locks.request(name, IF_AVAILABLE, callback)])).toMatchObject([
        outcome,
      ]);
    });
  }

  claim(
    'the lock is free in every tab when the request has resolved',
    async ({ locks, other, name, queue }) => {
      for (const next of [locks, other]) {
        await locks.request(name, modeOf);
        expect(await next.request(name, IF_AVAILABLE, Boolean)).toBe(true);
      }
      expect(await queue()).toBe('|');
    },
  );

  // ── Queues

  claim('requests are granted in call order', async ({ locks, name }) => {
    const order: number[] = [];
    await Promise.all([1, 2, 3, 4, 5].map((number) => locks.request(name, () => order.push(number))));
    expect(order).toEqual([1, 2, 3, 4, 5]);
  });

  claim('a query sees earlier requests and no later ones', async ({ hold, queue }) => {
    const seen = [queue()];
    for (const options of [SHARED, {}, SHARED]) {
      hold(options);
      seen.push(queue());
    }
    expect(await Promise.all(seen)).toEqual(['|', 'shared|', 'shared|exclusive', 'shared|exclusive,shared']);
  });

  claim('an exclusive request waits for all shared holders', async ({ hold, queue }) => {
    const first = hold(SHARED);
    const second = hold(SHARED);
    const writer = hold();
    await second.granted;
    await first.release();
    expect(await queue()).toBe('shared|exclusive');
    await second.release();
    await writer.granted;
  });

  claim('shared requests at the front are granted together', async ({ hold, queue }) => {
    const writer = hold();
    const first = hold(SHARED);
    const second = hold(SHARED);
    hold();
    await writer.release();
    await Promise.all([first.granted, second.granted]);
    expect(await queue()).toBe('shared,shared|exclusive');
  });

  claim('a lock is not reentrant, and does not block other names', async ({ locks, name }) => {
    const found = await locks.request(name, () =>
      Promise.all([locks.request(name, IF_AVAILABLE, modeOf), locks.request('another', modeOf)]),
    );
    expect(found).toEqual([null, 'exclusive']);
  });

  claim('all requests of a tab have one client id', async ({ locks, name, hold }) => {
    hold();
    hold();
    const { held, pending } = await locks.query();
    const [first, second] = [...held, ...pending].filter((lock) => lock.name === name);
    expect(first).toEqual({ name, mode: 'exclusive', clientId: expect.any(String) as string });
    expect(second).toEqual(first);
  });

  const available: [LockOptions[], LockOptions, boolean][] = [
    [[], {}, true],
    [[{}], {}, false],
    [[{}], SHARED, false],
    [[SHARED], {}, false],
    [[SHARED], SHARED, true],
    [[SHARED, {}], SHARED, false],
  ];
  for (const [before, options, isFree] of available)
    claim(
      `ifAvailable with ${JSON.stringify(options)} behind ${JSON.stringify(before)} gets ${isFree ? 'the lock' : 'null'}`,
      async ({ locks, name, hold }) => {
        for (const each of before) hold(each);
        expect(await locks.request(name, { ...options, ...IF_AVAILABLE }, Boolean)).toBe(isFree);
      },
    );

  // ── Steal

  claim('a steal takes a free lock', async ({ locks, name }) =>
    expect(await locks.request(name, STEAL, modeOf)).toBe('exclusive'),
  );

  claim('a steal rejects all holders and passes the queue', async ({ hold, queue }) => {
    const first = hold(SHARED);
    const second = hold(SHARED);
    const waiting = hold();
    await second.granted;
    const thief = hold(STEAL);
    expect([await first.ended, await second.ended]).toMatchObject([ABORTED, ABORTED]);
    await first.release();
    expect([await queue(), waiting.calls]).toEqual(['exclusive|exclusive', []]);
    expect(await thief.release()).toBe('released');
    await waiting.granted;
  });

  claim('the last of several steals in one task wins', async ({ hold }) => {
    const first = hold();
    const second = hold(STEAL);
    const last = hold(STEAL);
    expect([await first.ended, await second.ended]).toMatchObject([ABORTED, ABORTED]);
    expect([first.calls.length, second.calls.length, await last.release()]).toEqual([1, 1, 'released']);
  });

  // ── Signals

  for (const reason of [undefined, 'no longer needed']) {
    for (const when of ['before', 'right after', 'long after'])
      claim(
        `an abort ${when} the request rejects it with ${reason ?? 'AbortError'}`,
        async ({ hold, queue }) => {
          const abort = new AbortController();
          if (when === 'long after') hold();
          if (when === 'before') abort.abort(reason);
          const holder = hold({ signal: abort.signal });
          if (when === 'long after') expect(await queue()).toBe('exclusive|exclusive');
          abort.abort(reason);
          expect(await holder.ended).toBe(abort.signal.reason);
          await queue();
          expect(holder.calls).toEqual([]);
        },
      );
  }

  // The specification requires this. Chromium looks at the queue again only when its first request leaves.
  if (!subject.isNative)
    claim('an abort lets the requests behind it advance', async ({ hold, queue }) => {
      const abort = new AbortController();
      hold(SHARED);
      hold({ signal: abort.signal });
      const last = hold(SHARED);
      await queue();
      abort.abort();
      await last.granted;
      expect(await queue()).toBe('shared,shared|');
    });

  claim('an abort after the grant changes nothing', async ({ hold, queue }) => {
    const abort = new AbortController();
    const holder = hold({ signal: abort.signal });
    await holder.granted;
    abort.abort();
    expect([await queue(), await holder.release()]).toEqual(['exclusive|', 'released']);
  });
}
