import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { FaultRule, Status } from '../../../../src/lab/model/api.ts';
import type { ClusterPort } from '../../../../src/harness/cluster/cluster-port.ts';
import { unreached } from '../../../../src/harness/cluster/endpoint.ts';
import { LESSONS, whyCannotStart, type LessonName } from '../../../../src/lab/lessons/catalog.ts';
import { LessonRun, type LessonScript } from '../../../../src/lab/lessons/run.ts';
import { describeScene, disorderIn, sceneOf, termAt, type Scene } from '../../../../src/lab/lessons/scene.ts';
import { findScript } from '../../../../src/lab/lessons/play.ts';
import type { StageDeps } from '../../../../src/lab/lessons/stage.ts';
import { pageTime } from '../../../../src/lab/model/page-time.ts';
import type { LessonView, PageView, StageDetails } from '../../../../src/lab/model/view.ts';
import { NodeCluster } from '../../../support/node-cluster.ts';
import { useVirtualTime } from '../../../support/virtual-time.ts';
import { liveNode, member, readyView } from '../../../ui/fake-controller.ts';
import { mentionedIn, stated } from '../details.ts';

/** Somebody who reads: told of every view, and able to press what is there. */
interface Reader {
  readonly run: LessonRun;
  readonly view: () => LessonView;
}

function readerOf(name: LessonName, deps: StageDeps, react: (reader: Reader) => void): Reader {
  const shown: LessonView[] = [];
  const view = (): LessonView => {
    const last = shown.at(-1);
    if (last === undefined) throw new Error('nothing was shown');
    return last;
  };
  const run: LessonRun = new LessonRun(name, deps, (next) => {
    shown.push(next);
    queueMicrotask(() => react({ run, view }));
  });
  return { run, view };
}

/** Presses every button, and tries the answers one after the other, the last first. */
function goOn({ run, view }: Reader): void {
  const { now } = view();
  if (now.kind === 'ready') run.goOn();
  if (now.kind === 'asking') run.answer((now.wrong?.option ?? now.options.length) - 1);
}

describe.concurrent('on three real nodes', () => {
  useVirtualTime();

  async function withNodes(seat: number, work: (nodes: NodeCluster) => Promise<void>): Promise<void> {
    const nodes = await NodeCluster.start(seat);
    try {
      await work(nodes);
    } finally {
      await nodes.close();
    }
  }

  const portsOf = (port: NodeCluster): StageDeps => ({
    port,
    view: () => port.view,
    subscribe: (listener) => port.subscribe(listener),
    transferLeadership: (name) => port.transferLeadership(name),
    limits: port.config.limits,
    replaceVoterMs: null,
  });

  /** What each lesson must report of its run, step by step. */
  const SEEN: Record<LessonName, RegExp[]> = {
    'one-value': [
      /stored on A, B and C/,
      /^Correct\. [ABC] and [ABC] stored the entry/,
      /All three logs now end with entry/,
      /[ABC] returns “green”/,
    ],
    'leader-dies': [
      /^Correct\. ([ABC]) stopped responding.* (?!\1)[ABC] became the leader.*this is term \d+\./,
      /entry \d+ is stored on [ABC] and [ABC]/,
      /([ABC]) now follows (?!\1)[ABC]\./,
    ],
    'two-leaders': [
      /^There are two leaders: ([ABC]) in term (\d+), and (?!\1)[ABC] in term (?!\2\.)\d+\./,
      /stored [ABC]’s write/,
      /from term \d+ was discarded/,
    ],
    'lost-write': [
      /^The write returned “ok”: entry \d+ from term \d+/,
      /only in [ABC]’s log\. The write returned “unknown”/,
      /The client reads “1” for x and nothing for y\./,
    ],
    'figure-8': [
      /part \(a\)/,
      /part \(b\)/,
      /part \(c\)/,
      /has committed nothing/,
      /commits entry/,
      /has been replaced/,
    ],
    'stale-read': [
      /^A, B and C have applied entry \d+/,
      /[ABC]’s log still ends with entry/,
      /The local read returned “blue” after .* returned “green”/,
    ],
    'raft-and-abd': [
      /^Raft took .*s to commit x=1 .* ABD took .*s for/,
      /Raft took .*, because it first had to elect a leader: [ABC], in term \d+/,
      /Raft returns “(unknown|failed)”, and ABD returns “(unknown|failed)”/,
      /./,
    ],
  };

  const cases = LESSONS.flatMap(({ name }) => [0, 1].map((seat) => [name, seat] as const));

  it.each(cases)('the lesson %s runs to completion from tab %i, and cleans up', async (name, seat) => {
    await withNodes(seat, async (nodes) => {
      const said: [string, StageDetails | undefined][] = [];
      const { run, view } = readerOf(name, portsOf(nodes), (reader) => {
        const { now } = reader.view();
        if (now.kind === 'asking' && now.wrong !== null) said.push([now.wrong.text, now.wrong.shows]);
        goOn(reader);
      });
      await run.play(findScript(name));
      const { now, steps } = view();
      const told = steps.map(({ tell, seen }) => `${tell}\n  ${seen ?? '(not seen)'}`).join('\n');
      expect(now, told).toEqual({
        kind: 'over',
        end: 'done',
        text: 'Lesson complete. All faults are healed.',
      });
      expect(steps).toHaveLength(LESSONS.find((one) => one.name === name)?.steps ?? 0);
      expect(steps.map(({ seen }) => seen)).toEqual(
        SEEN[name].map((text): unknown => expect.stringMatching(text)),
      );
      for (const step of steps) said.push([step.tell, step.shows], [step.seen ?? '', step.thenShows]);
      for (const [words, shows] of said) expect(stated(shows), words).toEqual(mentionedIn(words));
      expect(nodes.rules).toEqual([]);
      expect(nodes.view.nodes.map(({ state }) => state)).toEqual(['running', 'running', 'running']);
    });
  });

  it('the correct answer depends on the actual run: no member lags if the faults have no effect', async () => {
    await withNodes(1, async (nodes) => {
      // A commit index comes a moment after the entry: for that long one is behind without any fault.
      const nobodyIsBehind = (): boolean => {
        const all = ['A', 'B', 'C'].map((name) => nodes.snapshotOf(name));
        return all.every(({ appliedIndex }) => appliedIndex === Math.max(...all.map((one) => one.lastIndex)));
      };
      const harmless: ClusterPort = {
        status: () => nodes.status(),
        call: async (...args) => {
          await nodes.until(nobodyIsBehind);
          return nodes.call(...args);
        },
        setRules: () => Promise.resolve(),
        clearRules: () => Promise.resolve(),
        links: () => nodes.links(),
        act: (...args) => nodes.act(...args),
      };
      const wrong = new Set<string>();
      const { run, view } = readerOf('stale-read', { ...portsOf(nodes), port: harmless }, (reader) => {
        const { now } = reader.view();
        if (now.kind === 'asking' && now.wrong !== null) wrong.add(now.options[now.wrong.option] ?? '');
        goOn(reader);
      });
      await run.play(findScript('stale-read'));
      expect([...wrong]).toEqual(['Nothing']);
      expect(view().steps.at(-1)?.seen).toContain('Correct. The local read returned “green”');
    });
  });

  it('a lesson ends with a message if its fault rules are cleared', async () => {
    await withNodes(0, async (nodes) => {
      const { run, view } = readerOf('two-leaders', portsOf(nodes), (reader) => {
        if (reader.view().now.kind === 'asking') void nodes.clearRules(nodes.rules.map(({ id }) => id));
        else goOn(reader);
      });
      await run.play(findScript('two-leaders'));
      const text = 'The lesson’s fault rules were cleared. Start the lesson again. All faults are healed.';
      expect(view().now).toEqual({ kind: 'over', end: 'missed', text });
      expect(nodes.rules).toEqual([]);
    });
  });

  it('leaving a lesson heals its faults, and keeps the user’s fault rules', async () => {
    await withNodes(0, async (nodes) => {
      const { run, view } = readerOf('two-leaders', portsOf(nodes), (reader) => {
        if (reader.view().now.kind === 'asking') reader.run.leave();
        else goOn(reader);
      });
      const mine: FaultRule = { id: 'mine', kind: 'delay', from: 'A', to: 'B', delayMs: [0, 1] };
      await nodes.setRules([mine]);
      await run.play(findScript('two-leaders'));
      expect(view().now).toEqual({
        kind: 'over',
        end: 'left',
        text: 'You left the lesson. All faults are healed.',
      });
      expect(nodes.rules).toEqual([mine]);
      expect(nodes.view.nodes.map(({ state }) => state)).toEqual(['running', 'running', 'running']);
    });
  });
});

describe('a lesson run', () => {
  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  /** All in order, for ever; keeps what it is asked. */
  class StillCluster implements ClusterPort {
    readonly asked: string[] = [];
    rules: readonly string[] = [];
    view = orderly();
    answer: object = { outcome: 'ok', index: 5, term: 7 };
    /** What an action is rejected with. */
    refusal: string | null = null;

    /** Every node has told just now. */
    get told(): PageView {
      const { live } = this.view;
      const nodes = live.nodes.map((node) => ({ ...node, at: pageTime() }));
      return { ...this.view, live: { ...live, nodes } };
    }
    status(): Promise<Status> {
      return Promise.resolve(this.view.status);
    }
    call(at: string, method: string): Promise<unknown> {
      this.asked.push(`${method} at ${at}`);
      return Promise.resolve(this.answer);
    }
    setRules(rules: readonly FaultRule[]): Promise<void> {
      this.rules = [...this.rules, ...rules.map(({ id }) => id)];
      return Promise.resolve();
    }
    clearRules(ids: readonly string[]): Promise<void> {
      this.rules = this.rules.filter((id) => !ids.includes(id));
      return Promise.resolve();
    }
    links(): Promise<[]> {
      return Promise.resolve([]);
    }
    act(action: string, name: string): Promise<void> {
      this.asked.push(`${action} ${name}`);
      if (this.refusal !== null && action !== 'crash') return Promise.reject(new Error(this.refusal));
      return Promise.resolve();
    }
  }

  function portsOf(port: StillCluster, change: Partial<StageDeps> = {}): StageDeps {
    return {
      port,
      view: () => port.told,
      subscribe: () => () => undefined,
      transferLeadership: () => Promise.resolve({ outcome: 'ok', index: 4, term: 7 }),
      limits: { appendBytes: 1, valueBytes: 1, transactionInstructions: 1 },
      replaceVoterMs: null,
      ...change,
    };
  }

  /** Breaks things, and waits for what never comes. */
  const hopeless: LessonScript = async (run) => {
    const { stage } = run;
    await run.step({
      tell: 'Nothing will come of it.',
      button: 'Try',
      play: async () => {
        await stage.isolate('B');
        await stage.takeDown('C', 'crash');
        await stage.put('A', 'key', 'value');
        return stage.until('a miracle', () => null);
      },
      seen: () => 'It came.',
    });
  };
  it('reports the current state when a wait times out, and heals its faults', async () => {
    const port = new StillCluster();
    const { run, view } = readerOf('leader-dies', portsOf(port), goOn);
    const playing = run.play(hopeless);
    await vi.advanceTimersByTimeAsync(19_000);
    expect(view().now).toEqual({ kind: 'busy', text: 'Waiting for a miracle…' });
    expect(port.rules).toEqual(['lesson:B:out', 'lesson:B:in']);
    await vi.advanceTimersByTimeAsync(1000);
    await playing;
    const { now, steps } = view();
    expect(now).toMatchObject({ kind: 'over', end: 'missed' });
    expect(now.kind === 'over' && now.text).toMatch(
      /^The lesson timed out after 20 s waiting for a miracle\. Current state: A: leader, term 7, log up to 4, committed up to 4; B: follower/,
    );
    expect(steps).toMatchObject([{ tell: 'Nothing will come of it.', seen: null, span: null }]);
    expect(port.rules).toEqual([]);
    expect(port.asked).toEqual(['crash C', 'raft.transact at A', 'restart C', 'raft.transact at A']);
  });

  it('reports faults that it could not heal, and why the cluster has not recovered', async () => {
    const port = new StillCluster();
    port.refusal = 'There is no connection to C’s tab.';
    const { run, view } = readerOf('leader-dies', portsOf(port), goOn);
    const playing = run.play(hopeless);
    await vi.advanceTimersByTimeAsync(10);
    port.view = orderly({ leader: null });
    run.leave();
    await vi.advanceTimersByTimeAsync(20_000);
    await playing;
    expect(view().now).toEqual({
      kind: 'over',
      end: 'left',
      text: 'You left the lesson. There is no connection to C’s tab. The cluster has not recovered yet: no leader is known.',
    });
    // The key is deleted all the same: for that a majority is enough.
    expect(port.asked.filter((what) => what.startsWith('raft'))).toEqual(Array(2).fill('raft.transact at A'));
  });

  it('reports an unreachable tab as unavailable, and lists the keys that it could not delete', async () => {
    const port = new StillCluster();
    port.answer = unreached('There is no connection to A’s tab.');
    const script: LessonScript = async ({ stage }) => {
      const { outcome } = await stage.put('A', 'key', 'value');
      throw new Error(`told as ${outcome}`);
    };
    const { run, view } = readerOf('leader-dies', portsOf(port), goOn);
    const playing = run.play(script);
    await vi.advanceTimersByTimeAsync(20_000);
    await playing;
    expect(view().now).toEqual({
      kind: 'over',
      end: 'missed',
      text: 'A is unavailable: There is no connection to A’s tab. These keys could not be deleted: lesson:key.',
    });
  });

  it('completes while a learner is unreachable', async () => {
    const port = new StillCluster();
    const { members } = port.view.status;
    port.view = orderly({ members: [...members, member('D', { kind: 'learner', reachable: false })] });
    const { run, view } = readerOf('leader-dies', portsOf(port), goOn);
    await run.play(() => Promise.resolve());
    expect(view().now).toMatchObject({ kind: 'over', end: 'done' });
  });

  it('does not start or inject faults in an unhealthy cluster', async () => {
    const port = new StillCluster();
    port.view = orderly({ leader: null });
    const { run, view } = readerOf('leader-dies', portsOf(port), goOn);
    const playing = run.play(hopeless);
    await vi.advanceTimersByTimeAsync(20_000);
    await playing;
    const text = 'The cluster is not healthy: no leader is known. The lesson did not start.';
    expect(view().now).toEqual({ kind: 'over', end: 'missed', text });
    expect(port.asked).toEqual([]);
  });

  it('ends before a learner is promoted to replace an unreachable voter', async () => {
    const port = new StillCluster();
    const { members } = port.view.status;
    port.view = orderly({ members: [...members, member('D', { kind: 'learner' })] });
    const script: LessonScript = async (run) => {
      await run.stage.isolate('B');
      await run.step({ tell: '', button: 'Go on', play: () => Promise.resolve(), seen: () => '' });
    };
    const { run, view } = readerOf('leader-dies', portsOf(port, { replaceVoterMs: 60_000 }), () => undefined);
    const playing = run.play(script);
    await vi.advanceTimersByTimeAsync(47_000);
    expect(view().now.kind).toBe('ready');
    await vi.advanceTimersByTimeAsync(1000);
    await playing;
    const { now } = view();
    expect(now.kind === 'over' && now.text).toMatch(/after 48 s, because a learner was about to replace/);
    expect(port.rules).toEqual([]);
  });

  it('runs a question’s experiment once, and lets the reader retry a wrong answer', async () => {
    const port = new StillCluster();
    let plays = 0;
    const script: LessonScript = async (run) => {
      await run.ask({
        ask: 'How many?',
        options: ['One', 'Two'].map((label) => ({ label, no: `Not ${label}.` })),
        play: () => Promise.resolve((plays += 1)),
        judge: (found) => ({ right: found - 1, seen: `There was ${found}.` }),
      });
    };
    const { run, view } = readerOf('leader-dies', portsOf(port), () => undefined);
    const playing = run.play(script);
    await vi.advanceTimersByTimeAsync(1);
    run.goOn();
    run.answer(1);
    await vi.advanceTimersByTimeAsync(1);
    const wrong = { option: 1, text: 'Not quite. Not Two.' };
    expect(view()).toMatchObject({ now: { kind: 'asking', wrong } });
    run.answer(0);
    await vi.advanceTimersByTimeAsync(1);
    await playing;
    expect(plays).toBe(1);
    expect(view()).toMatchObject({
      steps: [{ tell: 'How many?', seen: 'Correct. There was 1.' }],
      now: { end: 'done' },
    });
  });
});

/** Three voters with the same log, seen by A, which leads. */
function orderly(change: Partial<Status> = {}): PageView {
  const view = readyView();
  const nodes = ['A', 'B', 'C'].map((name) => {
    const node = liveNode(name, { role: name === 'A' ? 'leader' : 'follower' });
    return { ...node, detail: { ...node.detail, log: { ...node.detail.log, commitIndex: 4 } } };
  });
  return { ...view, live: { ...view.live, nodes }, status: { ...view.status, ...change } };
}

describe('a lesson’s view of the cluster', () => {
  const scene = (): Scene => sceneOf(orderly(), 0);

  it('returns an entry’s term only within the reported log range', () => {
    const log = { first: 3, last: 9, snapshotIndex: 0, commitIndex: 9, appliedIndex: 9, durableIndex: 9 };
    const terms = [
      [3, 2],
      [6, 5],
    ] as const;
    const at = [2, 3, 5, 6, 9, 10].map((index) => termAt({ ...log, terms }, index));
    expect(at).toEqual([null, 2, 2, 5, 5, null]);
  });

  it('is healthy when all members report, follow one leader, and have the same log', () => {
    const { actors, ...rest } = scene();
    const [a, b, c] = actors;
    if (a === undefined || b === undefined || c === undefined) throw new Error('three actors');
    expect(disorderIn(scene())).toBeNull();
    expect(disorderIn({ ...rest, actors: [a, b] })).toBe('no report from C');
    expect(disorderIn({ ...rest, actors, now: 5000 })).toBe('no report from A, B, C');
    expect(disorderIn({ ...rest, actors: [a, b, { ...c, term: 6 }] })).toBe(
      'the members do not agree on a leader',
    );
    const behind = { ...c, log: { ...c.log, commitIndex: 3 } };
    expect(disorderIn({ ...rest, actors: [a, b, behind] })).toBe('the logs have not converged');
  });

  it('can be described as text', () => {
    const { actors, ...rest } = scene();
    const states = ['running', 'paused', 'stopped'] as const;
    const told = actors.map((actor, at) => ({ ...actor, state: states[at] ?? ('gone' as const) }));
    expect(describeScene({ ...rest, actors: told })).toBe(
      'A: leader, term 7, log up to 4, committed up to 4; B: follower, paused, term 7, log up to 4, committed up to 4; C: stopped, term 7, log up to 4, committed up to 4.',
    );
  });
});

describe('the check for whether a lesson can start', () => {
  const view = readyView();
  const { status } = view;

  it.each<[string, Partial<PageView>, RegExp | null]>([
    ['passes in a healthy cluster', {}, null],
    ['fails while the node is joining', { phase: 'joining' }, /once this tab has joined a cluster/],
    [
      'fails with too few tabs',
      { status: { ...status, members: [member('A')] }, nodes: [{ name: 'A', state: 'running' }] },
      /need three tabs/,
    ],
    [
      'fails while the other tabs are still learners',
      {
        status: {
          ...status,
          members: ['A', 'B', 'C'].map((name) => member(name, { kind: name === 'A' ? 'voter' : 'learner' })),
        },
      },
      /become voters shortly/,
    ],
    [
      'fails with too many voters',
      { status: { ...status, members: ['A', 'B', 'C', 'D', 'E'].map((name) => member(name)) } },
      /has 5/,
    ],
    ['fails in a learner’s tab', { status: { ...status, name: 'D' } }, /not a voter.* A, B or C/],
    [
      'names all nodes that are not running',
      {
        nodes: [
          { name: 'B', state: 'paused' },
          { name: 'C', state: 'gone' },
        ],
      },
      /^B is paused and C is offline\. Lessons need/,
    ],
    ['names a paused node', { nodes: [{ name: 'B', state: 'paused' }] }, /^B is paused/],
    [
      'fails while faults are active',
      { rules: [{ id: 'mine', kind: 'drop' }] },
      /The cluster has active faults/,
    ],
    [
      'reports a lesson in another tab ahead of other problems',
      {
        rules: [
          { id: 'lesson:B:out', kind: 'drop' },
          { id: 'mine', kind: 'drop' },
        ],
        nodes: [{ name: 'C', state: 'stopped' }],
      },
      /Another tab is running a lesson/,
    ],
  ])('%s', (_, change, text) => {
    const obstacle = whyCannotStart({ ...view, ...change });
    if (text === null) expect(obstacle).toBeNull();
    else expect(obstacle).toMatch(text);
  });
});
