import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { labelsOf } from '../../../../../src/lab/common/entry-label.ts';
import { contentOf } from '../../../../../src/lab/node/restored.ts';
import type { KnownContent, LabStatus, WatchedByPages } from '../../../../../src/lab/node/contract.ts';
import { detailOf } from '../../../../../src/lab/node/detail.ts';
import { LiveFeed, type LiveDeps } from '../../../../../src/lab/real/tabs/live.ts';
import { parseLabMessage, type LabMessage } from '../../../../../src/lab/real/tabs/messages.ts';
import { nameOf } from '../../../../../src/sim/world/world.ts';
import { sample } from '../../../../../src/instruments/trace/events/sample.ts';
import { isolate, Played, write } from '../../node/played.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const NAMES = ['A', 'B', 'C'];
const STEP_MS = 50;

const carried = (message: LabMessage) => parseLabMessage(JSON.parse(JSON.stringify(message)) as object);

/** A page without a node of its own, which watches the pages of three simulated nodes. */
class Watcher {
  readonly feed: LiveFeed;
  readonly questions: (LabMessage & { type: 'watch' })[] = [];
  needsQuickPace = false;
  /** Further members, whose pages never respond. */
  silent: string[] = [];
  eventLimit = Infinity;
  changes = 0;

  private constructor(readonly played: Played) {
    const pages = new Map(NAMES.map((name) => [name, this.#pageOf(name)]));
    this.feed = new LiveFeed({
      ...UNUSED,
      others: () => [
        ...this.silent.map((page) => ({ page, memberId: page })),
        ...NAMES.map((page) => ({ page, memberId: played.node(page).id })),
      ],
      send: (page, message) => {
        const question = carried(message);
        if (question?.type !== 'watch') throw new Error('The question does not parse.');
        if (page === 'A') this.questions.push(question);
        void pages.get(page)?.onWatch('watcher', question);
        return true;
      },
      needsQuickPace: () => this.needsQuickPace,
      onChange: () => (this.changes += 1),
    });
  }

  /** Resolves once the page has watched an idle cluster for a while. */
  static async start(): Promise<Watcher> {
    const watcher = new Watcher(await Played.start());
    onTestFinished(() => watcher.feed.close());
    watcher.feed.setWatching(true);
    await vi.dynamicImportSettled();
    await watcher.pass(4000);
    return watcher;
  }

  /** Lets the time pass for the nodes and the pages alike. Returns how often the page has asked. */
  async pass(ms: number): Promise<number> {
    const before = this.questions.length;
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      await this.played.play(STEP_MS);
      await vi.advanceTimersByTimeAsync(STEP_MS);
    }
    return this.questions.length - before;
  }

  #pageOf(name: string): LiveFeed {
    return new LiveFeed({
      ...UNUSED,
      snapshot: () => ({ members: NAMES }) as unknown as LabStatus,
      watch: (after, limit, known) => Promise.resolve(this.#watched(name, after, limit, known)),
      send: (_page, message) => {
        const answer = carried(message);
        if (answer?.type !== 'live') throw new Error('The answer does not parse.');
        this.feed.onLive(this.played.node(name).id, answer);
        return true;
      },
    });
  }

  #watched(name: string, after: number, limit: number, known: KnownContent): WatchedByPages {
    const { id, raft, values } = this.played.node(name);
    const { events } = this.played.view.picture().live;
    const unseen = events.filter(({ node, seq }) => node === id && seq > after);
    const told = contentOf(raft, values, known);
    const detail = { ...detailOf(raft, 0, nameOf), timer: null, copy: told.copy };
    return {
      ...sample(unseen, Math.min(limit, this.eventLimit)),
      after,
      last: unseen.at(-1)?.seq ?? after,
      now: this.played.run.now(),
      state: { role: name === 'A' ? 'leader' : 'follower', term: raft.term, leader: 'A', detail },
      content: told.content,
    };
  }
}

const UNUSED: LiveDeps = {
  snapshot: () => null,
  watch: () => Promise.resolve(null),
  others: () => [],
  send: () => false,
  faultsOf: () => ({ isPaused: false, rules: [] }),
  needsQuickPace: () => false,
  onChange: () => undefined,
  onRejected: expect.unreachable,
};

describe('a page watching the cluster', () => {
  it('labels an entry as soon as it is reported, even if only another member has it', async () => {
    const { feed, played } = await Watcher.start();
    await played.play(isolate('A'), write('x', '1'), 1);
    feed.wake();
    await vi.advanceTimersByTimeAsync(0);
    const { lastIndex, lastTerm } = played.node('A').raft.log;
    const { nodes, entries } = feed.view;
    expect(nodes.map(({ detail }) => detail.log.last)).toEqual([lastIndex, lastIndex - 1, lastIndex - 1]);
    expect(labelsOf(entries)(lastIndex, lastTerm).text).toBe('x=1');
  });

  it('detects that an isolated member lacks the key', async () => {
    const watcher = await Watcher.start();
    await watcher.played.play(isolate('C'), write('x', '1'));
    await watcher.pass(1500);
    expect(watcher.feed.view.nodes.map(({ detail }) => detail.copy)).toEqual(
      ['1', '1', null].map((value) => ({ key: 'x', value })),
    );
  });
});

describe('a page that watches an idle cluster', () => {
  it('polls every 750 ms, renders once per round, and receives every event', async () => {
    const watcher = await Watcher.start();
    const { changes } = watcher;
    const { entries } = watcher.feed.view;
    expect(await watcher.pass(7500)).toBe(10);
    expect(watcher.changes - changes).toBe(10);
    expect(watcher.feed.view.entries).toBe(entries);
    const { nodes, events } = watcher.feed.view;
    const isReported = ({ node, seq }: (typeof events)[number]): boolean =>
      nodes.some((report) => report.memberId === node && seq <= report.seq);
    expect(events).toHaveLength(watcher.played.view.picture().live.events.filter(isReported).length);
  });

  it('polls immediately when woken, with an event limit that covers the skipped rounds', async () => {
    const watcher = await Watcher.start();
    watcher.questions.length = 0;
    watcher.feed.wake();
    await watcher.pass(300);
    expect(watcher.questions.map(({ rounds }) => rounds)).toEqual([5, 1, 1]);
  });

  it('polls faster after a response with changes, and slows down again later', async () => {
    const watcher = await Watcher.start();
    await watcher.played.play(write('x', '1'));
    await watcher.pass(750);
    expect(await watcher.pass(1500)).toBe(10);
    await watcher.pass(3000);
    expect(await watcher.pass(1500)).toBe(2);
  });

  it('polls each of eight other tabs every 750 ms, even if it gets only a sample of their heartbeats', async () => {
    const watcher = await Watcher.start();
    watcher.silent = ['D', 'E', 'F', 'G', 'H'];
    watcher.eventLimit = 2;
    expect(await watcher.pass(7500)).toBe(10);
    expect(watcher.feed.isIdle).toBe(true);
    watcher.silent.push('I');
    await watcher.pass(1000);
    expect(watcher.feed.isIdle).toBe(false);
  });

  it('polls fast while it needs every event promptly', async () => {
    const watcher = await Watcher.start();
    watcher.needsQuickPace = true;
    watcher.feed.wake();
    expect(await watcher.pass(6000)).toBe(40);
  });

  it('is not woken once it no longer watches', async () => {
    const watcher = await Watcher.start();
    watcher.feed.setWatching(false);
    watcher.questions.length = 0;
    watcher.feed.wake();
    await watcher.pass(1500);
    expect(watcher.questions).toEqual([]);
  });
});

it.each([
  ['more rounds than an idle interval covers', { rounds: 6 }],
  [
    'a key that is too long',
    { known: { logEnd: null, lastWrite: { index: 1, term: 1, key: 'k'.repeat(257) } } },
  ],
])('a page rejects a poll request with %s', (_, change) => {
  const question = {
    type: 'watch',
    after: 0,
    askedAt: 1,
    known: { logEnd: null, lastWrite: null },
    rounds: 1,
  };
  expect(parseLabMessage(question)).toEqual(question);
  expect(parseLabMessage({ ...question, ...change })).toBeNull();
});
