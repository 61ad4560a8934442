import { describe, expect, it, onTestFinished } from 'vitest';
import { withActions, type ActionScope } from '../../../../../src/rooms/library/actions/index.ts';
import type { Cluster, ClusterError } from '../../../../../src/rooms/library/index.ts';
import { createTestNetwork } from '../../../../../src/rooms/test-kits/index.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };
const RULES = { version: 1, actions: { set: (tx: ActionScope<string>, key: string) => tx.put(key, 'x') } };
const WRITES: Record<string, (room: Cluster, key: string) => Promise<unknown>> = {
  put: (room, key) => room.put(key, 'x'),
  transact: (room, key) => room.transact({ then: [{ put: key, value: 'x' }] }),
  update: (room, key) => room.update(key, () => 'x'),
  runTransaction: (room, key) => room.runTransaction((tx) => tx.get(key).then(() => tx.put(key, 'x'))),
  action: (room, key) => withActions(room, RULES).run('set', key),
};

const append =
  (letter: string) =>
  (text = '') =>
    text + letter;
const outcomeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'ok',
    (error: unknown) => `${(error as ClusterError).code} ${(error as ClusterError).outcome}`,
  );

async function setUp() {
  const network = createTestNetwork({ seed: 1, latencyMs: 50 });
  onTestFinished(() => network.close());
  const [{ cluster: host }, tab] = await network.openTabs(2, APP);
  withActions(host, RULES);
  const keys = async () => (await host.entries()).map(({ key }) => key);
  return { network, host, tab, room: tab.cluster, keys };
}

describe('closing', () => {
  it.each(Object.entries(WRITES))('waits for a pending %s, and rejects a new one', async (_, write) => {
    const { network, room, keys } = await setUp();
    const start = network.now;
    const calls = [write(room, 'early'), room.close(), write(room, 'late')];
    expect(await Promise.all(calls.map(outcomeOf))).toEqual(['ok', 'ok', 'closed failed']);
    expect(network.now - start).toBeLessThan(2000);
    expect(await keys()).toEqual(['early']);
  });

  it('also waits for pending writes in leave(), and in a guest', async () => {
    const { network, host, room, keys } = await setUp();
    const invitation = await host.invite({ actions: ['set'] });
    const guest = await network.openTab().openGuest({ ...APP, invitation });
    expect([guest.self.isGuest, room.self.isGuest]).toEqual([true, false]);
    await Promise.all([withActions(guest, RULES).run('set', 'guest'), guest.close()]);
    await Promise.all([room.update('member', append('x')), room.leave()]);
    expect(await keys()).toEqual(['guest', 'member']);
  });

  it(
    'waits for a node that restarts',
    inTabs(async (tabs) => {
      const { cluster, tab } = await tabs.open();
      tab.worker?.crash();
      await tabs.until(() => cluster.status.phase === 'starting');
      await Promise.all([cluster.put('k', 'x'), cluster.close()]);
      expect(await (await tabs.open(tab)).cluster.get('k')).toMatchObject({ value: 'x' });
    }),
  );

  it('abandons the writes after five seconds', async () => {
    const { network, tab, room } = await setUp();
    await network.isolate(tab);
    const start = network.now;
    const calls = [room.update('k', append('a')), withActions(room, RULES).run('set', 'k')].map(outcomeOf);
    await room.close();
    expect(await Promise.all(calls)).toEqual([
      expect.stringContaining('closed'),
      expect.stringContaining('closed'),
    ]);
    expect(network.now - start).toSatisfy((ms: number) => ms >= 5000 && ms < 9000);
  });
});

it('each kind of write waits out an outage for up to its default timeout', async () => {
  const { network, tab, room } = await setUp();
  await network.isolate(tab);
  const calls = Object.entries(WRITES).map(([key, write]) => outcomeOf(write(room, key)));
  await network.sleep(15_000);
  await network.heal();
  expect((await Promise.all(calls)).map((outcome) => outcome === 'ok')).toEqual([
    false,
    false,
    true,
    true,
    true,
  ]);
});

it('an update that never finds a leader fails at its deadline, with a known outcome', async () => {
  const { network, tab, room } = await setUp();
  await network.isolate(tab);
  await network.sleep(15_000);
  const start = network.now;
  expect(await outcomeOf(room.update('k', append('a')))).toBe('no-leader failed');
  expect(Math.floor((network.now - start) / 1000)).toBe(30);
});

describe('queued updates of one key', () => {
  it('share a commit, and keep their own results and errors', async () => {
    const { room } = await setUp();
    const abort = new AbortController();
    const results = await Promise.allSettled([
      room.update('k', append('a')),
      room.update('k', () => Promise.reject(new Error('No.'))),
      room.update('k', append('-'), { signal: abort.signal }),
      room.update('k', (text) => {
        abort.abort('enough');
        return Promise.resolve(`${text}b`);
      }),
    ]);
    expect(results).toMatchObject([
      { value: { value: 'a' } },
      { reason: { message: 'No.' } },
      { reason: 'enough' },
      { value: { value: 'ab' } },
    ]);
    expect(await room.get('k')).toMatchObject({ value: 'ab', version: 1 });
  });

  it('do not throw because of a stale copy', async () => {
    const { host, room } = await setUp();
    await host.put('k', 'a');
    const updated = room.update('k', (text) =>
      text === undefined ? Promise.reject(new Error('Absent.')) : `${text}b`,
    );
    expect(await updated).toMatchObject({ value: 'ab' });
  });

  it('may await an earlier one', async () => {
    const { room } = await setUp();
    const first = room.update('k', append('a'));
    expect(await room.update('k', (text) => first.then(() => `${text}b`))).toMatchObject({ value: 'ab' });
  });

  it('keep their own deadlines while their commit is in flight', async () => {
    const { network, tab, room } = await setUp();
    const fault = await network.hold({ from: tab });
    const abort = new AbortController();
    const short = room.update('k', append('a'), { timeoutMs: 500 });
    const long = room.update('k', append('b'), { signal: abort.signal });
    expect(await outcomeOf(short)).toBe('timed-out unknown');
    abort.abort();
    await fault.heal();
    expect(await long).toMatchObject({ value: 'ab' });
  });

  it('never overtake an earlier put', async () => {
    const { network, host, room } = await setUp();
    for (let delayMs = 0; delayMs <= 300; delayMs += 30) {
      const conflicting = [host.put('k', 'host'), room.update('k', (text = '') => text)];
      await network.sleep(delayMs);
      await Promise.all([...conflicting, room.put('k', 'put'), room.update('k', append('+'))]);
      expect((await room.get('k'))?.value).toBe('put+');
    }
  });

  it('keep up with two users typing at once', async () => {
    const { network, host, room } = await setUp();
    const calls = [];
    for (let letter = 0; letter < 40; letter += 1) {
      await network.sleep(50);
      calls.push(host.update('k', append('a')), room.update('k', append('b')));
    }
    const start = network.now;
    await Promise.all(calls);
    expect(network.now - start).toBeLessThan(2000);
    expect((await room.get('k'))?.value).toHaveLength(80);
  });
});
