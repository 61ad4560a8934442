import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ClusterError, listClusters, openCluster, type LogEvent } from '../../../src/rooms/library/index.ts';
import { PRESETS } from '../../../src/instruments/proxy/presets.ts';
import { createTestNetwork, type NetworkOptions } from '../../../src/rooms/test-kits/index.ts';

const APP = { app: 'test' };

function newNetwork(options?: NetworkOptions) {
  const network = createTestNetwork(options);
  onTestFinished(() => network.close());
  return network;
}

async function three(options?: NetworkOptions) {
  const network = newNetwork(options);
  const [a, b, c] = await network.openTabs(3, APP);
  return { network, a, b, c };
}

const errorOf = (call: Promise<unknown>) => call.catch((error: unknown) => error);

describe('faults', () => {
  test('in a partition the majority can write, while the old leader cannot and catches up after healing', async () => {
    const { network, a, b, c } = await three();
    expect(await network.leader()).toBe(a);
    await network.partition([a]);
    const lost = await errorOf(a.cluster.put('key', 'lost'));
    expect(lost).toBeInstanceOf(ClusterError);
    await (await network.leader([b, c])).cluster.put('key', 'kept');
    await network.heal();
    await network.ready();
    expect((await a.cluster.get('key'))?.value).toBe('kept');
    // Two writes, one read, and a final read of each tab.
    expect(await network.verify()).toEqual({ operations: 6 });
  });

  test('an isolated tab stays cut off after a reload and after a crash of its worker', async () => {
    const { network, a, c } = await three();
    await network.isolate(c);
    await c.reload();
    await a.cluster.put('key', 'new');
    await network.crashWorker(c);
    await network.sleep(5000);
    expect(await c.cluster.get('key', { consistency: 'local' })).toBeNull();
    expect(c.warnings.join()).toContain('will restart automatically');
    await network.heal();
    await network.until(() => c.cluster.get('key', { consistency: 'local' }));
  });

  test('a tab that is isolated before it has opened the cluster cannot join', async () => {
    const { network, a } = await three();
    const late = network.openTab();
    const fault = await network.isolate(late);
    const cluster = await late.openCluster({ ...APP, signaling: '/', invitation: a.cluster.invitation });
    await network.sleep(10_000);
    expect(cluster.status.phase).toBe('joining');
    await fault.heal();
    await cluster.ready();
  });

  test('a delay adds to each direction, and healing one fault leaves the other', async () => {
    const { network, a } = await three({ latencyMs: 1 });
    const timeOfWrite = async () => {
      const start = network.now;
      await a.cluster.put('key', 'value');
      return Math.floor((network.now - start) / 100);
    };
    await timeOfWrite();
    const outgoing = await network.delay(200, { from: a });
    await network.delay([100, 101], { to: a });
    expect(await timeOfWrite()).toBe(3);
    await outgoing.heal();
    await network.sleep(1000);
    expect(await timeOfWrite()).toBe(1);
  });

  test('healing a delay heals the links at once', async () => {
    const { network, a, b } = await three();
    const heard: unknown[] = [];
    b.cluster.channel('chat').subscribe(({ value }) => heard.push(value));
    const chat = a.cluster.channel('chat');
    await network.delay(30_000);
    chat.send('delayed');
    await network.sleep(300);
    expect(heard).toEqual([]);
    await network.heal();
    const healedAt = network.now;
    await b.cluster.put('key', 'value');
    await network.until(() => heard.length > 0);
    expect(network.now - healedAt).toBeLessThan(1000);
  });

  test('held messages arrive once the fault is healed, and only messages of the named types are held', async () => {
    const { network, a, b } = await three();
    await network.hold({ to: b, messages: ['appendRequest'] });
    await a.cluster.put('key', 'value');
    await network.sleep(3000);
    expect([b.cluster.status.leader, await b.cluster.get('key', { consistency: 'local' })]).toEqual([
      'A',
      null,
    ]);
    await network.heal();
    expect((await b.cluster.get('key'))?.value).toBe('value');
  });

  test('a write happens once on links that drop, duplicate and reorder', async () => {
    const { network, b } = await three();
    await network.drop({ probability: 0.1 });
    await network.duplicate();
    await network.reorder({ probability: 0.3 });
    for (let count = 0; count < 10; count += 1) await b.cluster.update('count', (now = '') => `${now}x`);
    expect((await b.cluster.get('count'))?.value).toHaveLength(10);
    await network.verify();
  });

  test('a closed tab loses its ephemeral key sooner than a crashed one', async () => {
    const timeUntilGone = async (end: 'close' | 'crash') => {
      const { network, a, c } = await three();
      await c.cluster.put('here', 'yes', { ephemeral: true });
      const start = network.now;
      await c[end]();
      await network.until(async () => (await a.cluster.get('here')) === null);
      await network.verify();
      return network.now - start;
    };
    expect(await timeUntilGone('close')).toBeLessThan(1000);
    expect(await timeUntilGone('crash')).toBeGreaterThan(5000);
  });

  test('a frozen leader is replaced, and becomes a follower when it resumes', async () => {
    const { network, a, b } = await three();
    await a.freeze();
    await b.cluster.put('key', 'value');
    await a.resume();
    await network.ready();
    expect((await a.cluster.get('key'))?.value).toBe('value');
  });

  test('heal() stops a nemesis before its duration has elapsed', async () => {
    const { network, a } = await three();
    const rounds: number[] = [];
    await network.nemesis(
      async (round) => {
        rounds.push(round);
        await a.cluster.put('key', `${round}`);
        await network.sleep(2000);
        if (round === 2) await network.heal();
      },
      { faults: ['slow'], durationMs: 60_000 },
    );
    expect(rounds).toEqual([0, 1, 2]);
  });

  test('the nemesis repeats the workload for its duration, injects each kind of fault, and heals', async () => {
    const { network, a, b, c } = await three();
    const faults = await network.nemesis(
      async (round) => {
        await Promise.allSettled([
          a.cluster.put('key', `${round}`),
          b.cluster.get('key'),
          c.cluster.entries(),
        ]);
        await network.sleep(200);
      },
      { durationMs: 60_000 },
    );
    expect(new Set(faults.map((what) => what.split(' ')[0])).size).toBe(PRESETS.length + 5);
    await network.ready();
    expect((await network.verify()).operations).toBeGreaterThan(100);
  });
});

describe('verify', () => {
  test('rejects a fault that hit no message', async () => {
    const { network, a, b } = await three();
    await network.drop({ from: a, to: b, messages: ['snapshotRequest'] });
    await a.cluster.put('key', 'value');
    await expect(network.verify()).rejects.toThrow(/The fault drop\(.*snapshotRequest.*hit no message/);
  });

  test('counts a message for each of two faults that apply to it', async () => {
    const { network, a, c } = await three();
    await network.isolate(c);
    await network.partition([c]);
    await a.cluster.put('key', 'value');
    await network.verify();
  });

  test('rejects a history without calls, or with only local reads and failed calls', async () => {
    await expect(newNetwork().verify()).rejects.toThrow('no tab has opened a cluster');
    const { network, c } = await three();
    await network.isolate(c);
    await c.cluster.get('key', { consistency: 'local' });
    await errorOf(c.cluster.put('key', 'value'));
    await expect(network.verify()).rejects.toThrow('The history is empty');
  });

  test('the trace names the tabs, and shows what a fault did', async () => {
    const { network, a, c } = await three();
    await network.isolate(c);
    await a.cluster.put('key', 'value');
    const trace = await network.trace();
    expect(trace).toContain('# C runs in tab 3');
    expect(trace).toMatch(/ A .* appendRequest to C is dropped/);
  });
});

describe('time', () => {
  test('the same seed reproduces a run, and another seed gives a different one', async () => {
    const play = async (seed: number) => {
      const { network, b } = await three({ seed });
      await network.nemesis((round) => errorOf(b.cluster.put('key', `${round}`)), { durationMs: 5000 });
      return [network.random(), await network.trace()];
    };
    const first = await play(5);
    expect(await play(5)).toEqual(first);
    expect(await play(6)).not.toEqual(first);
  });

  test('virtual time pauses in an idle network, and any call resumes it', async () => {
    const { network, a, b } = await three();
    const rest = async () => {
      for (let before = -1; before !== network.now; await new Promise((resolve) => setTimeout(resolve, 20)))
        before = network.now;
    };
    await a.cluster.put('key', 'value');
    await rest();
    expect(network.now).toBeLessThan(60_000);
    const view = b.cluster.live({ key: 'key' });
    await vi.waitFor(() => expect(view.getSnapshot().entries).toHaveLength(1), 60_000);
    await rest();
    await b.cluster.leave();
  });

  test('a call waits for its whole timeout, and `until` names what it waited for', async () => {
    const { network, c } = await three();
    await network.isolate(c);
    const start = network.now;
    expect(await errorOf(c.cluster.get('key', { timeoutMs: 100_000 }))).toBeInstanceOf(ClusterError);
    expect(network.now - start).toBeGreaterThanOrEqual(100_000);
    await expect(network.until(() => c.cluster.status.hasQuorum, { timeoutMs: 100 })).rejects.toThrow(
      /100 ms of virtual time.*hasQuorum/,
    );
    await expect(network.leader([c])).rejects.toThrow(/within 60 s.\n {2}tab 3: .+/);
  });

  test('fake timers do not stop virtual time', async () => {
    // Jest also fakes the last one by default.
    vi.useFakeTimers({
      toFake: ['setTimeout', 'setInterval', 'setImmediate', 'Date', 'performance', 'queueMicrotask'],
    });
    onTestFinished(() => void vi.useRealTimers());
    const { b } = await three();
    expect((await b.cluster.put('key', 'value')).revision).toBeGreaterThan(0);
    expect(await b.cluster.locks.request('job', () => 'held')).toBe('held');
    const next = b.cluster.watch({ prefix: 'none/' }).next();
    await b.cluster.close();
    expect(await next).toMatchObject({ done: true });
  });
});

describe('tabs', () => {
  test('the functions of `tabraft` use the current tab, until its network is closed', async () => {
    const network = newNetwork();
    const first = network.openTab();
    first.makeCurrent();
    const cluster = await openCluster(APP);
    await cluster.put('key', 'value');
    const sibling = await first.browser.openTab().openCluster(APP);
    expect((await sibling.get('key'))?.value).toBe('value');
    expect([await listClusters(APP), await network.openTab().listClusters(APP)]).toEqual([
      [expect.objectContaining({ invitation: cluster.invitation })],
      [],
    ]);
    network.close();
    await expect(openCluster(APP)).rejects.toThrow('tabraft/testing');
  });

  test('a cluster rejects new calls after its page ends, and a closed tab reports that it is closed', async () => {
    const { c } = await three();
    const former = c.cluster;
    await c.reload();
    await expect(former.put('key', 'value')).rejects.toThrow('The page of tab 3 has ended');
    await former.close();
    await c.close();
    await expect(c.openCluster(APP)).rejects.toThrow('"tab 3" is closed');
  });

  test('a logger gets the events of a simulated tab', async () => {
    const events: LogEvent[] = [];
    await newNetwork().openTabs(2, { ...APP, logger: (event) => events.push(event) });
    expect(events.map(({ type }) => type)).toContain('election');
  });

  test('bad arguments get an error that names the cause', async () => {
    expect(() => createTestNetwork({ sead: 1 } as never)).toThrow('there is no option "sead"');
    expect(() => createTestNetwork({ seed: 0.5 })).toThrow('seed: expected an integer');
    expect(() => createTestNetwork({ latencyMs: [5, 1] })).toThrow(
      'latencyMs: expected an integer of at least 5',
    );
    const { network, a, b, c } = await three();
    expect(() => network.openTab({ name: 'tab 1' })).toThrow('there is a tab "tab 1" already');
    const cases: [Promise<unknown>, string][] = [
      [network.partition([a, b, c]), 'at least two groups'],
      [network.partition([a], [a, b]), 'each tab in one group'],
      [network.isolate(), 'expected the members to cut off'],
      [network.isolate(a.cluster as never), 'Expected a tab of this test'],
      [network.drop({ from: undefined as never }), 'from: expected at least one tab'],
      [network.drop({ probability: 20 }), 'from 0 to 1'],
      [network.drop({ messages: ['append'] }), 'appendRequest'],
      [network.delay(-1), 'delayMs'],
      [network.preset('storm' as never), 'There is no preset "storm"'],
      [network.nemesis(() => null, { faults: ['reload'] }), 'faults: expected a list of values from isolate'],
      [network.sleep(NaN), 'expected a time'],
      [network.openTabs(0, APP), 'count: expected an integer of at least 1'],
    ];
    await Promise.all(cases.map(([call, message]) => expect(call).rejects.toThrow(message)));
  });
});

test('openTabs creates a room for an app whose options have create: false', async () => {
  const [a, b] = await newNetwork().openTabs(2, { ...APP, create: false });
  expect(b.cluster.roomId).toBe(a.cluster.roomId);
});
