import { describe, expect, it, vi } from 'vitest';
import type { MemberId } from '../../../../../src/core/common/ids.ts';
import type { CopyHistory } from '../../../../../src/rooms/library/worker/copies/comparison.ts';
import { Siblings } from '../../../../../src/rooms/library/worker/voters/siblings.ts';
import { memberLock } from '../../../../../src/node/platform/claim.ts';
import type { Request } from '../../../../../src/node/session/session.ts';
import { id, nameOf } from '../../../../support/core-cluster.ts';
import { ids, VotingNode } from '../../../../support/voting-node.ts';

/** Histories with different values of `run` diverge at index 5. */
function historyOf(run: number, lastWrite: number): CopyHistory {
  const marks = [
    { index: 2, term: 1, run: 0 },
    { index: 5, term: 2, run },
  ];
  return { term: 2, commitIndex: 9, lastIndex: 9, lastTerm: 2, lastWrite, marks };
}

const NEWER = historyOf(2, 9);
const lockOf = (name: string): string => memberLock('cluster', id(name));

/** A browser that runs A and stores the given replicas. A, B and C are members, and C leads. */
class Browser extends VotingNode {
  readonly held = new Set([lockOf('A')]);
  history = historyOf(1, 3);
  closedHistory = this.history;
  readOutcome: 'ok' | 'failed' | 'pending' = 'ok';
  readonly checkedAt: number[] = [];
  readonly onChange = vi.fn();
  readonly onNotice = vi.fn();
  readonly copies = {
    list: vi.fn(() => {
      this.checkedAt.push(this.clock.now());
      return Promise.resolve(ids(this.stored));
    }),
    read: vi.fn(() => Promise.resolve({ history: this.closedHistory })),
    delete: vi.fn((member: MemberId) => {
      this.stored = this.stored.replace(nameOf(member), '');
      return Promise.resolve();
    }),
    ifClosed: (_: MemberId, work: () => Promise<unknown>) => work(),
  };
  readonly acquireLock = vi.fn((name: string): Promise<(() => void) | null> => {
    this.held.add(name);
    return Promise.resolve(() => this.held.delete(name));
  });

  constructor(
    public stored: string,
    leader: string | null = 'C',
  ) {
    super('ABC', '', leader);
    this.unreachable = 'B';
  }

  get pausesMs(): number[] {
    return this.checkedAt.slice(1).map((at, index) => at - (this.checkedAt[index] ?? 0));
  }

  async start(): Promise<Siblings> {
    const { clock, raft, copies, history, pinger, acquireLock, onChange, onNotice } = this;
    const request: Request = (...given) => {
      this.request(...given);
      if (this.readOutcome !== 'pending') this.answer(this.readOutcome);
    };
    const platform = { clock, acquireLock, queryLocks: () => Promise.resolve({ held: [...this.held] }) };
    const absences = { has: () => false };
    const parts = { raft, absences, copies, history, pinger, platform, onChange, onNotice };
    const siblings = new Siblings({ ...parts, clusterId: 'cluster', driver: { request } } as never);
    await this.pass(0);
    return siblings;
  }

  override pass(ms: number): Promise<void> {
    return super.pass(ms, 25);
  }
}

describe('the list of a browser’s members', () => {
  it('is sorted, and counts a member as closed if its lock is free', async () => {
    const browser = new Browser('CBA');
    browser.held.add(lockOf('C'));
    expect((await browser.start()).list).toEqual({ stored: ids('ABC'), closed: ids('B') });
  });

  it('is reported only when it changes', async () => {
    const browser = new Browser('AB');
    await browser.start();
    await browser.pass(200);
    expect(browser.onChange).toHaveBeenCalledOnce();
  });

  it('has only this member if the first listing fails', async () => {
    const browser = new Browser('AB');
    browser.copies.list.mockRejectedValue(new Error('no storage'));
    expect((await browser.start()).list).toEqual({ stored: ids('A'), closed: [] });
  });

  it('is kept if a later listing fails', async () => {
    const browser = new Browser('AB');
    const siblings = await browser.start();
    browser.copies.list.mockRejectedValue(new Error('no storage'));
    await browser.pass(100);
    expect(siblings.list?.stored).toEqual(ids('AB'));
  });
});

describe('polling', () => {
  it.each([
    ['one second without a leader', null, 3600, [1000, 1000]],
    ['ten seconds with a leader', 'C', 23_000, [1600, 3200, 6400, 10_000]],
  ])('backs off to %s', async (_, leader, ms, lastPausesMs) => {
    const browser = new Browser('AB', leader);
    await browser.start();
    await browser.pass(ms);
    expect(browser.pausesMs).toEqual([25, 50, 100, 200, 400, 800, ...lastPausesMs]);
  });

  it('restarts at the shortest interval after a refresh', async () => {
    const browser = new Browser('AB');
    const siblings = await browser.start();
    await browser.pass(75);
    siblings.refresh();
    await browser.pass(175);
    expect(browser.pausesMs).toEqual([25, 50, 25, 50, 100]);
  });

  it('continues for a closed member that is still linked', async () => {
    const browser = new Browser('AB');
    browser.raft.membership.linked = ids('B');
    await browser.start();
    expect(browser.clock.pendingTimers).toBe(1);
  });

  it('repeats a check during which a refresh arrived, but only after its end', async () => {
    const browser = new Browser('A');
    const siblings = await browser.start();
    siblings.refresh();
    browser.clock.advance(25);
    siblings.refresh();
    expect(browser.clock.pendingTimers).toBe(0);
    await browser.pass(500);
    expect(browser.pausesMs).toEqual([25, 25]);
  });

  it('does not restart after the node has closed', async () => {
    const browser = new Browser('AB');
    const siblings = await browser.start();
    siblings.close();
    siblings.refresh();
    expect(browser.clock.pendingTimers).toBe(0);
  });

  it('does not restart for a new leader if there is nothing to compare', async () => {
    const browser = new Browser('A');
    (await browser.start()).onTurn();
    expect(browser.clock.pendingTimers).toBe(0);
  });

  it.each([null, 'C'])('does not restart in each turn while the leader stays %s', async (leader) => {
    const browser = new Browser('AB', leader);
    browser.readOutcome = 'failed';
    const siblings = await browser.start();
    siblings.onTurn();
    await browser.pass(75);
    siblings.onTurn();
    await browser.pass(100);
    expect(browser.pausesMs).toEqual([25, 50, 100]);
  });
});

describe('a closed replica', () => {
  it.each([
    ['newer if only it has written since they diverged', 3, NEWER, { newerSibling: id('B') }],
    ['forked if both have written since they diverged', 9, NEWER, { forkedSiblings: ids('B') }],
    ['not reported if only this node has written since they diverged', 9, historyOf(2, 3), {}],
    [
      'not reported if its own writes were never committed',
      9,
      { ...NEWER, commitIndex: 4, lastTerm: 1, marks: NEWER.marks.slice(0, 1) },
      {},
    ],
  ])('is %s', async (_, ownLastWrite, closedHistory, expected) => {
    const browser = new Browser('AB');
    browser.history = historyOf(1, ownLastWrite);
    browser.closedHistory = closedHistory;
    expect((await browser.start()).parted).toStrictEqual(expected);
  });

  it('is compared, and reported to the page, as soon as there is a leader', async () => {
    const browser = new Browser('AB', null);
    browser.closedHistory = NEWER;
    const siblings = await browser.start();
    await browser.pass(400);
    browser.onChange.mockClear();
    browser.setLeader('C');
    siblings.onTurn();
    await browser.pass(25);
    expect(browser.onChange).toHaveBeenCalledOnce();
  });

  it('is compared once, after a linearizable read has succeeded', async () => {
    const browser = new Browser('AB');
    browser.readOutcome = 'failed';
    await browser.start();
    expect(browser.copies.read).not.toHaveBeenCalled();
    browser.readOutcome = 'ok';
    await browser.pass(500);
    expect(browser.copies.read).toHaveBeenCalledOnce();
    expect(browser.requests).toHaveLength(2);
  });

  it.each([
    [2000, 100],
    [4000, 1000],
  ])('waits %i ms for that read if a round trip takes %i ms', async (timeout, roundTripMs) => {
    const browser = new Browser('AB');
    browser.roundTripsMs.set('C', roundTripMs);
    await browser.start();
    expect(browser.requests).toMatchObject([{ operation: { kind: 'read' }, timeout }]);
  });

  it('is not compared if it has run since this node started', async () => {
    const browser = new Browser('ABC', null);
    browser.held.add(lockOf('B'));
    await browser.start();
    browser.held.delete(lockOf('B'));
    browser.setLeader('C');
    await browser.pass(25);
    expect(browser.copies.read.mock.calls).toEqual([ids('C')]);
  });

  it('is compared even if another one is unreadable', async () => {
    const browser = new Browser('ABC');
    browser.closedHistory = NEWER;
    browser.copies.read.mockRejectedValueOnce(new Error('corrupt'));
    expect((await browser.start()).parted).toEqual({ newerSibling: id('C') });
  });

  it('is not read while the previous one is still being read', async () => {
    const browser = new Browser('ABCX');
    browser.copies.read.mockReturnValueOnce(new Promise(() => undefined));
    await browser.start();
    expect(browser.copies.read).toHaveBeenCalledOnce();
  });

  it('is no longer reported once a tab runs it', async () => {
    const browser = new Browser('ABC');
    browser.closedHistory = NEWER;
    const siblings = await browser.start();
    browser.held.add(lockOf('B'));
    await browser.pass(25);
    expect(siblings.parted).toEqual({ newerSibling: id('C') });
  });
});

describe('a removed member’s replica', () => {
  it('is deleted under its lock, without waiting for that lock', async () => {
    const browser = new Browser('AX');
    browser.copies.delete.mockReturnValue(new Promise((resolve) => browser.clock.after(100, resolve)));
    await browser.start();
    expect(browser.acquireLock.mock.calls).toEqual([[lockOf('X'), 0]]);
    await browser.pass(75);
    expect(browser.held).toContain(lockOf('X'));
    expect(browser.checkedAt).toHaveLength(1);
    await browser.pass(25);
    expect(browser.held).not.toContain(lockOf('X'));
  });

  it('is deleted 25 ms after the previous one', async () => {
    const browser = new Browser('AXYZ');
    await browser.start();
    await browser.pass(50);
    expect(browser.stored).toBe('A');
  });

  it.each<[string, (browser: Browser) => unknown]>([
    ['there is no leader', (browser) => browser.setLeader(null)],
    ['another tab takes its lock first', (browser) => browser.acquireLock.mockResolvedValue(null)],
    ['it has writes that this node lacks', (browser) => (browser.closedHistory = NEWER)],
    ['it is unreadable', (browser) => browser.copies.read.mockRejectedValue(new Error('corrupt'))],
  ])('is kept if %s', async (_, arrange) => {
    const browser = new Browser('AX');
    arrange(browser);
    await browser.start();
    await browser.pass(500);
    expect(browser.stored).toBe('AX');
  });

  it('is kept, and not read again, if the comparison before its deletion finds writes', async () => {
    const browser = new Browser('AX');
    browser.closedHistory = NEWER;
    browser.held.add(lockOf('X'));
    await browser.start();
    browser.held.delete(lockOf('X'));
    await browser.pass(500);
    expect(browser.stored).toBe('AX');
    expect(browser.copies.read).toHaveBeenCalledOnce();
  });

  it('is kept if catching up shows that it is a member after all', async () => {
    const browser = new Browser('AX');
    browser.readOutcome = 'pending';
    await browser.start();
    browser.answer('ok');
    await browser.pass(0);
    browser.reconfigure('ABC', 'X');
    browser.answer('ok');
    await browser.pass(0);
    expect(browser.stored).toBe('AX');
  });
});

describe('a current member’s replica', () => {
  it.each([
    ['deleted if another browser answers', 30, 'A'],
    ['kept if no browser answers', null, 'AB'],
  ])('is %s a ping, which is sent once the links have settled', async (_, roundTripMs, stored) => {
    const browser = new Browser('AB');
    browser.unreachable = '';
    await browser.start();
    await browser.pass(5000);
    expect(browser.pings).toEqual([]);
    await browser.pass(1500);
    expect(browser.pings).toMatchObject([{ name: 'B', timeoutMs: 2000 }]);
    browser.pings[0]?.answer(roundTripMs);
    await browser.pass(0);
    expect(browser.stored).toBe(stored);
  });
});

describe('an unreadable replica', () => {
  async function afterTwoAttempts() {
    const browser = new Browser('AX');
    browser.copies.read.mockRejectedValue(new Error('corrupt'));
    const siblings = await browser.start();
    await browser.pass(50);
    return { browser, siblings };
  }

  it('causes one warning, at the third attempt to delete it', async () => {
    const { browser } = await afterTwoAttempts();
    expect(browser.onNotice).not.toHaveBeenCalled();
    await browser.pass(1000);
    expect(browser.onNotice.mock.calls).toEqual([
      [{ level: 'warning', text: expect.stringContaining('cannot be read (corrupt)') as string }],
    ]);
  });

  it('stays locked from the third attempt until the node closes', async () => {
    const { browser, siblings } = await afterTwoAttempts();
    expect(browser.held).not.toContain(lockOf('X'));
    await browser.pass(25);
    expect(browser.held).toContain(lockOf('X'));
    siblings.close();
    expect(browser.held).not.toContain(lockOf('X'));
  });

  it('is unlocked if the node closes during the third attempt', async () => {
    const { browser, siblings } = await afterTwoAttempts();
    browser.clock.advance(25);
    siblings.close();
    await browser.pass(0);
    expect(browser.held).not.toContain(lockOf('X'));
  });
});
