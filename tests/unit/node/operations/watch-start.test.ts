import { describe, expect, it } from 'vitest';
import { entryAt } from '../../../support/entry-context.ts';
import { stateWith, SubscriptionsRig } from './subscriptions-rig.ts';

const EARLY = { standing: 'early' } as const;
const UNCONFIRMED = { standing: 'unconfirmed' } as const;

describe('a new watch', () => {
  it('that accepts early data gets it at once, and then each better standing', () => {
    const rig = new SubscriptionsRig();
    const { take, messages } = rig.watch(EARLY);
    expect(messages).toMatchObject([{ mark: 11 }]);
    expect(take()).toEqual(['early own']);
    rig.endFirstRead('timed-out');
    expect(take()).toEqual(['unconfirmed']);
    rig.subscriptions.showEarlyCopy();
    rig.endConfirmation('ok');
    expect(take()).toEqual(['confirmed']);
  });

  it('that accepts early data falls back to the local replica even if it starts at a revision', () => {
    const rig = new SubscriptionsRig();
    const { take } = rig.watch({ ...EARLY, from: 2 });
    expect(take()).toEqual(['early own']);
    rig.endFirstRead('timed-out');
    expect(take()).toEqual(['unconfirmed']);
  });

  it('gets no early data while its node is behind or stopped', () => {
    const rig = new SubscriptionsRig();
    rig.isBehind = true;
    const { take } = rig.watch(EARLY);
    rig.isBehind = false;
    rig.replica.driver.stoppedReason = 'stopped';
    rig.subscriptions.showEarlyCopy();
    expect(take()).toEqual([]);
    rig.replica.driver.stoppedReason = null;
    rig.subscriptions.showEarlyCopy();
    expect(take()).toEqual(['early own']);
  });

  it('that is already confirmed needs no read', () => {
    const rig = new SubscriptionsRig();
    expect(rig.watch({ ...UNCONFIRMED, isConfirmed: true }).take()).toEqual(['confirmed own']);
    expect(rig.replica.calls.read).not.toHaveBeenCalled();
  });

  it('does not show the replica of a member that was removed', () => {
    const rig = new SubscriptionsRig();
    const { take } = rig.watch(UNCONFIRMED);
    rig.endFirstRead('not-a-member');
    rig.clock.advance(99);
    expect([take(), rig.replica.calls.read.mock.calls.length]).toEqual([[], 1]);
    rig.clock.advance(1);
    rig.endFirstRead();
    expect(take()).toEqual(['confirmed own']);
  });

  it('waits up to five seconds for a majority while links keep opening', () => {
    const rig = new SubscriptionsRig();
    const { take } = rig.watch(UNCONFIRMED);
    const shown = [900, 3900, 0].map((readMs) => {
      rig.clock.advance(readMs);
      rig.linkedAt = rig.clock.now() - 999;
      rig.endFirstRead('timed-out');
      rig.clock.advance(100);
      return take();
    });
    expect(shown).toEqual([[], [], ['unconfirmed own']]);
    expect(rig.replica.calls.read.mock.calls.map(([timeoutMs]) => timeoutMs)).toEqual([1000, 1000, 1000]);
  });

  it.each([
    ['is a second old', UNCONFIRMED, 1000, ['unconfirmed own']],
    ['is new, if its reader flags stale data', EARLY, 0, ['early own', 'unconfirmed']],
  ])('does not wait for a link that %s', (_, options, ageMs, expected) => {
    const rig = new SubscriptionsRig();
    const { take } = rig.watch(options);
    rig.linkedAt = rig.clock.now() - ageMs;
    rig.endFirstRead('timed-out');
    expect(take()).toEqual(expected);
  });
});

it('a resumed watch gets neither early data nor the fallback, and lengthens its reads despite new links', () => {
  const rig = new SubscriptionsRig();
  rig.fallback = { values: stateWith('fallback'), index: 2, markAt: () => 22, isForRejoin: false };
  rig.linkedAt = rig.clock.now();
  const { take } = rig.watch(EARLY, true);
  rig.endFirstRead('timed-out');
  rig.clock.advance(100);
  expect([take(), rig.replica.calls.read.mock.lastCall?.[0]]).toEqual([[], 2000]);
  rig.endFirstRead();
  expect(take()).toEqual(['confirmed own']);
});

describe('on a node that is behind its fallback', () => {
  function behind(isForRejoin = false): SubscriptionsRig {
    const rig = new SubscriptionsRig();
    rig.isBehind = true;
    rig.fallback = { values: stateWith('fallback'), index: 2, markAt: () => 22, isForRejoin };
    return rig;
  }

  it.each([
    ['a current member', false, ['unconfirmed fallback']],
    ['a removed member', true, []],
  ])('a watch without a majority gets the replica of %s only if that is safe', (_, isForRejoin, expected) => {
    const rig = behind(isForRejoin);
    const plain = rig.watch(UNCONFIRMED);
    rig.endFirstRead('timed-out');
    const early = rig.watch(EARLY);
    expect(early.messages).toMatchObject([{ mark: 22 }]);
    rig.endFirstRead('timed-out');
    expect([plain.take(), early.take()]).toEqual([expected, ['early fallback', 'unconfirmed']]);
    expect(rig.replica.driver.request).not.toHaveBeenCalled();
  });

  it('a successful read never confirms the fallback', () => {
    const rig = behind();
    const early = rig.watch(EARLY);
    rig.endFirstRead();
    const plain = rig.watch(UNCONFIRMED);
    rig.endFirstRead();
    expect([early.take(), plain.take()]).toEqual([['early fallback'], ['confirmed own']]);
  });

  it('a watch of the fallback stops reading once the node has caught up', () => {
    const rig = behind();
    rig.watch(EARLY);
    rig.fallback = null;
    rig.endFirstRead('timed-out');
    expect(rig.clock.pendingTimers).toBe(0);
  });

  it('the watches of the fallback close when the node has caught up, and the others when it closes', () => {
    const rig = behind();
    const watches = [rig.watch(EARLY), rig.watch(EARLY), rig.watch({ isConfirmed: true })];
    const closings = (): number[] => watches.map(({ port }) => port.close.mock.calls.length);
    expect(closings()).toEqual([0, 0, 0]);
    rig.fallback = null;
    rig.subscriptions.showEarlyCopy();
    expect(closings()).toEqual([1, 1, 0]);
    rig.subscriptions.close();
    expect(closings()).toEqual([1, 1, 1]);
  });

  it.each([
    [6, ['early fallback']],
    [7, []],
  ])(
    'a watch from index %i starts over only if the fallback has reached it, and lacks its history',
    (from, expected) => {
      const rig = behind();
      rig.fallback = { values: stateWith('fallback'), index: 5, markAt: () => null, isForRejoin: false };
      const { take } = rig.watch({ ...EARLY, from });
      expect(take().filter((message) => message !== 'early')).toEqual(expected);
    },
  );

  it('a watch of the fallback closes with the node', () => {
    const rig = behind();
    const { port } = rig.watch(EARLY);
    rig.subscriptions.close();
    expect(port.close).toHaveBeenCalledOnce();
  });
});

describe('unconfirmed watches', () => {
  const RESUMED = { ...UNCONFIRMED, from: 3 };

  it('share one read, which confirms only those that started before it', () => {
    const rig = new SubscriptionsRig();
    const { request } = rig.replica.driver;
    const first = rig.watch(RESUMED, true);
    const second = rig.watch(RESUMED, true);
    expect(request.mock.calls).toEqual([[{ kind: 'read' }, 30_000, expect.any(Function)]]);
    rig.endConfirmation('ok');
    expect([first.take(), second.take()]).toEqual([['confirmed'], []]);
    rig.clock.advance(100);
    rig.endConfirmation('failed');
    expect(second.take()).toEqual([]);
    rig.clock.advance(100);
    rig.endConfirmation('ok');
    rig.clock.advance(100);
    expect([second.take(), request.mock.calls.length, rig.clock.pendingTimers]).toEqual([
      ['confirmed'],
      3,
      0,
    ]);
  });

  it.each(['the reader has left', 'the node has stopped'])('cause no more reads once %s', (event) => {
    const rig = new SubscriptionsRig();
    const { port } = rig.watch({ ...UNCONFIRMED, from: 9 }, true);
    if (event === 'the reader has left') port.onmessage?.({ data: 'end' });
    else rig.replica.driver.stoppedReason = 'stopped';
    rig.endConfirmation('failed');
    rig.clock.advance(100);
    expect(rig.replica.driver.request).toHaveBeenCalledOnce();
  });
});

describe('a new watch with `from` that cannot flag stale data', () => {
  function withoutHistory(): SubscriptionsRig {
    const rig = new SubscriptionsRig();
    rig.replica.values.skipTo(5);
    return rig;
  }

  it('gets a full state only once a majority has confirmed it', () => {
    const rig = withoutHistory();
    const { take } = rig.watch({ from: 4 });
    rig.endConfirmation('failed');
    rig.clock.advance(100);
    expect(take()).toEqual([]);
    rig.endConfirmation('ok');
    expect(take()).toEqual(['confirmed own']);
  });

  it.each([
    ['is resumed', {}, true],
    ['is already confirmed', { isConfirmed: true } as const, false],
  ])('gets it at once if it %s', (_, options, isResumed) => {
    const { take } = withoutHistory().watch({ from: 4, ...options }, isResumed);
    expect(take()).toEqual(['confirmed own']);
  });

  it('causes no more reads once its reader has left', () => {
    const rig = withoutHistory();
    rig.watch({ from: 4 }).port.onmessage?.({ data: 'end' });
    rig.endConfirmation('failed');
    rig.clock.advance(100);
    expect(rig.replica.driver.request).toHaveBeenCalledOnce();
  });
});

describe('a reader that is ahead of its node', () => {
  it('starts over if it is still ahead after a linearizable read', () => {
    const rig = new SubscriptionsRig();
    const { messages, take } = rig.watch({ from: 4, mark: 11 }, true);
    expect(take()).toEqual([]);
    rig.endConfirmation('ok');
    expect(messages).toMatchObject([{ type: 'state', isOtherHistory: true }]);
    take();
    rig.replica.values.transact([{ op: 'SET', key: 'a', val: 'next' }], entryAt(3));
    expect(take()).toEqual(['confirmed next']);
  });

  it('starts over without a read as soon as the node reaches its revision with another history', () => {
    const rig = new SubscriptionsRig();
    const { take } = rig.watch({ from: 4, mark: 99 }, true);
    rig.endConfirmation('failed');
    rig.replica.values.transact([{ op: 'SET', key: 'b', val: '' }], entryAt(3));
    rig.clock.advance(100);
    expect([take(), rig.replica.driver.request.mock.calls.length]).toEqual([['confirmed own'], 1]);
  });

  it.each([
    ['an app’s own `from` is compared with the applied index', {}, 0],
    ['a resumed watch is compared with the revision', { mark: 11 }, 1],
  ])('needs a read only if it is really ahead: %s', (_, options, reads) => {
    const rig = new SubscriptionsRig();
    rig.replica.raft.appliedIndex = 6;
    rig.watch({ from: 7, ...options });
    expect(rig.replica.driver.request).toHaveBeenCalledTimes(reads);
  });
});
