import { describe, expect, it } from 'vitest';
import type { Failure, LabInstruction } from '../../../../src/lab/model/api.ts';
import { parseHistory } from '../../../../src/instruments/check/formats/read-history.ts';
import { formatHistory, type HistoryEvent } from '../../../../src/instruments/check/history/history.ts';
import { TestClient } from '../../../../src/harness/engine/client.ts';
import type { OpenWrite } from '../../../../src/harness/engine/open-write.ts';
import type { ClusterPort } from '../../../../src/harness/cluster/cluster-port.ts';
import { endOf } from '../../../../src/harness/engine/report.ts';
import { runTest, type TestResult } from '../../../../src/harness/engine/runner.ts';
import { TestRun } from '../../../../src/harness/engine/test-run.ts';
import { findTest, type ClusterTestName } from '../../../../src/harness/engine/catalog.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { createRandom } from '../../../../src/core/common/random.ts';
import type { SessionPlace } from '../../../../src/core/session/client.ts';
import { systemClock } from '../../../../src/shared/base/clock.ts';
import { ClientSessions } from '../../../../src/node/session/client-sessions.ts';
import { payloadDigest } from '../../../../src/instruments/trace/events/digest.ts';
import { failed, FakeCluster, MEMBERS, staleReads, type Bug } from '../../../support/map-cluster.ts';
import { useVirtualTime } from '../../../support/virtual-time.ts';

useVirtualTime();

const unknown: Failure = { outcome: 'unknown', code: 'timed-out', reason: 'silence' };

function clientOf(
  port: ClusterPort,
  algorithm: 'raft' | 'abd',
  history: HistoryEvent[] = [],
  openWrites: OpenWrite[] = [],
): TestClient {
  return new TestClient({
    name: 'c',
    algorithm,
    port,
    random: createRandom(1),
    members: () => MEMBERS,
    history,
    openWrites,
    signal: new AbortController().signal,
    retryPolicy: { totalMs: 2000, backoffMs: [1, 2] },
  });
}

/** Answers so to the first calls of the method, although a good node has done what was asked. */
function lateBug(method: string, ...responses: (Failure | null)[]): { bug: Bug; cluster: () => FakeCluster } {
  const left = [...responses];
  const inner = new FakeCluster();
  const bug: Bug = (member, called, args) => {
    if (called !== method) return inner.call(member, called, args);
    const response = left.shift() ?? null;
    const done = inner.call(member, called, args);
    return response === null ? done : done.then(() => response);
  };
  return { bug, cluster: () => inner };
}

describe('a client', () => {
  it('retries a failed write on other members, and records only the final outcome', async () => {
    let rejections = 3;
    const fake = new FakeCluster((_, method) => {
      if (method !== 'abd.put' || rejections === 0) return undefined;
      rejections -= 1;
      return failed;
    });
    const history: HistoryEvent[] = [];
    expect(await clientOf(fake, 'abd', history).put('k', 'v')).toMatchObject({ outcome: 'ok' });
    expect(new Set(fake.calls)).toEqual(new Set(['A abd.put', 'B abd.put', 'C abd.put']));
    expect(history.map(({ type }) => type)).toEqual(['invoke', 'ok']);
  });

  it('retries an unknown Raft write with the same sequence number, so it is applied once', async () => {
    const { bug, cluster } = lateBug('raft.transact', unknown, failed, null);
    const client = clientOf(new FakeCluster(bug), 'raft');
    expect(await client.cas('k', null, 'mine')).toMatchObject({ outcome: 'ok' });
    expect(cluster().store.get('k')).toBe('mine');
    expect(cluster().calls.filter((call) => call.endsWith('transact'))).toHaveLength(3);
  });

  it('records the members it tried and the log digest for an unanswered write', async () => {
    const { bug, cluster } = lateBug('raft.transact', ...Array<Failure>(5000).fill(unknown));
    const places: { place: SessionPlace; instructions: LabInstruction[] }[] = [];
    const spy: Bug = (member, method, args, store) => {
      const [instructions, options] = args as [LabInstruction[], { session: SessionPlace }];
      if (method === 'raft.transact') places.push({ place: options.session, instructions });
      return bug(member, method, args, store);
    };
    const history: HistoryEvent[] = [];
    const openWrites: OpenWrite[] = [];
    const client = clientOf(new FakeCluster(spy), 'raft', history, openWrites);
    await client.get('k');
    expect(await client.put('k', 'v')).toMatchObject({ outcome: 'unknown' });
    const [write] = openWrites;
    expect(history[write?.call ?? 0]).toMatchObject({ type: 'invoke', f: 'put', key: 'k' });
    const asked = cluster().calls.filter((call) => call.endsWith('transact'));
    expect(write?.tries.map(({ member }) => `${member} raft.transact`)).toEqual(asked);
    expect(write?.tries.every(({ from, to }) => from <= to)).toBe(true);
    const [sent] = places;
    if (sent === undefined) throw new Error('nothing was sent');
    let digest = 0;
    const node = new ClientSessions(systemClock, (operation) => {
      if (operation.kind === 'command') digest = payloadDigest({ ...operation, timeMs: 0 });
    });
    node.add(sent.place, {
      bytes: encodeTransaction(sent.instructions),
      deadline: Infinity,
      onResult: () => undefined,
    });
    expect(write?.digest).toBe(digest);
  });

  it('does not retry an unknown register write, because the retry would be a second write', async () => {
    const { bug, cluster } = lateBug('abd.put', unknown);
    const history: HistoryEvent[] = [];
    expect(await clientOf(new FakeCluster(bug), 'abd', history).put('k', 'v')).toMatchObject({
      outcome: 'unknown',
    });
    expect(cluster().calls).toHaveLength(1);
    expect(history.map(({ type }) => type)).toEqual(['invoke', 'info']);
  });

  it('reports unknown, not failed, if an earlier attempt’s outcome is unknown', async () => {
    let attempts = 0;
    const fake = new FakeCluster((_, method) => {
      if (method !== 'raft.transact') return undefined;
      attempts += 1;
      return attempts === 1 ? unknown : failed;
    });
    expect(await clientOf(fake, 'raft').put('k', 'v')).toMatchObject({
      outcome: 'unknown',
      code: 'no-leader',
      reason: expect.stringMatching(/The outcome of an earlier attempt is unknown/) as string,
    });
  });

  it('records a compare-and-swap mismatch as completed but not applied', async () => {
    const history: HistoryEvent[] = [];
    const client = clientOf(new FakeCluster(), 'raft', history);
    expect(await client.cas('k', 'other', 'mine')).toMatchObject({ outcome: 'failed', code: 'assertion' });
    expect(history.at(-1)).toMatchObject({ type: 'ok', applied: false });
    expect([client.ended, client.completed]).toEqual([1, 1]);
  });
});

async function run(
  name: ClusterTestName,
  bug?: Bug,
  haveRulesEffect = true,
): Promise<TestResult & { rules: number }> {
  const test = findTest(name, 'raft');
  if (typeof test === 'string') throw new Error(test);
  const port = new FakeCluster(bug, haveRulesEffect);
  const options = {
    algorithm: 'raft',
    seed: 1,
    durationMs: 1000,
    faults: ['isolate'],
    progressLimitMs: 10_000,
  } as const;
  const result = await runTest({ name, voters: test.voters }, options, {
    port,
    actions: [],
    signal: new AbortController().signal,
    onStep: () => undefined,
    onProgress: () => undefined,
  });
  return { ...result, rules: port.rules.size };
}

/** Every seventh write is acknowledged, and lost. */
function lostWrites(): Bug {
  let count = 0;
  return (_, method) => {
    if (method !== 'raft.transact') return undefined;
    count += 1;
    return count % 7 === 0 ? { outcome: 'ok', index: 1, term: 1 } : undefined;
  };
}

describe('removing a member', () => {
  async function removed(...responses: unknown[]): Promise<unknown> {
    const bug: Bug = (_, method) => (method === 'raft.removeMember' ? responses.shift() : undefined);
    const run = new TestRun(
      { algorithm: 'raft', seed: 1, durationMs: 1000, faults: [], progressLimitMs: 10_000 },
      {
        port: new FakeCluster(bug),
        actions: [],
        random: createRandom(1),
        signal: new AbortController().signal,
        onStep: () => undefined,
        onProgress: () => undefined,
      },
    );
    await run.settle(3);
    return run.removeMember('C');
  }
  const rejected = { outcome: 'failed', code: 'change-refused', reason: 'another change is under way' };
  const done = { outcome: 'ok', index: 1, term: 1 };

  it('is retried while another configuration change is in progress', async () => {
    expect(await removed(rejected, rejected, done)).toEqual(done);
  });

  it('is not retried after an unknown outcome', async () => {
    const unknown = { outcome: 'unknown', code: 'lost-leadership', reason: 'deposed' };
    expect(await removed(unknown, done)).toEqual(unknown);
  });
});

describe('the consistency test', () => {
  it.each<ClusterTestName>([
    'read-after-write',
    'fault-tolerant-linearizability',
    'eventual-consistency',
    'state-machine',
  ])('%s passes on a healthy cluster, and removes its fault rules', async (name) => {
    const { report, rules } = await run(name);
    expect([report.error, rules]).toEqual([undefined, 0]);
    expect(report).toMatchObject({ name, passed: true, verdict: 'linearizable' });
  });

  it('state-machine records every append in a history that the checker reads', async () => {
    const { report, history } = await run('state-machine');
    const parsed = parseHistory(formatHistory(history));
    const operations = parsed.ok ? parsed.operations : [];
    expect(operations).toHaveLength(report.operations);
    expect(operations.filter(({ f, applied }) => f === 'transact' && applied)).toHaveLength(20 + 5 * 8);
  });

  it('state-machine reports a cluster that loses writes as not linearizable', async () => {
    expect((await run('state-machine', lostWrites())).report.verdict).toBe('not linearizable');
  });

  it.each<[ClusterTestName, Bug, RegExp]>([
    ['read-after-write', staleReads(), /C read .* after .* was acknowledged/],
    ['fault-tolerant-linearizability', staleReads(), /an overwritten value/],
    [
      'state-machine',
      lostWrites(),
      /no other client was writing|duplicated or missing|count other than|wrong number/,
    ],
    ['nemesis', staleReads(), /^Violation of linearizability \(§8\): the history is not linearizable\.$/],
  ])('%s fails on a buggy cluster', async (name, bug, error) => {
    const { report, rules } = await run(name, bug);
    expect(endOf(report)).toBe('failed');
    expect(report.error).toMatch(error);
    expect(rules).toBe(0);
  });

  it(
    'nemesis does not pass if its faults have no effect, even with a linearizable history',
    { timeout: 60_000 },
    async () => {
      const { report } = await run('nemesis', undefined, false);
      expect(report).toMatchObject({ passed: false, verdict: 'linearizable' });
      expect(report.error).toMatch(/^isolate: not injected, or had no effect/);
    },
  );

  it('nemesis reports a cluster with stale reads as not linearizable', async () => {
    expect((await run('nemesis', staleReads())).report.verdict).toBe('not linearizable');
  });
});
