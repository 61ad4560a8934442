import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { ClusterPort } from '../../../../src/harness/cluster/cluster-port.ts';
import { Cancelled, Inconclusive, ScriptDriver } from '../../../../src/harness/cluster/script-driver.ts';
import { systemClock } from '../../../../src/shared/base/clock.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Observes a cluster whose state is always 0, and that never reports a change. */
class Driver extends ScriptDriver<number> {
  constructor(port: Partial<ClusterPort>, signal = new AbortController().signal) {
    super({ port: port as ClusterPort, clock: systemClock, signal, rulePrefix: 'own:' });
  }

  protected look = (): number => 0;
  protected changed = (): Promise<void> => new Promise(() => undefined);
  protected describeTimeout = (what: string): string => `No ${what}.`;

  deleteAt(members: string[]): Promise<string[]> {
    for (const key of ['x', 'y']) this.ownKey('raft', key);
    this.ownKey('abd', 'z');
    return this.deleteKeys(members);
  }
}

it('a wait accepts 0 as a result, and leaves no timer', async () => {
  expect(await new Driver({}).until('index', (index) => index)).toBe(0);
  expect(vi.getTimerCount()).toBe(0);
});

it('a wait times out although no change is ever reported', async () => {
  const waiting = new Driver({}).until('leader', () => false).catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(await waiting).toStrictEqual(new Inconclusive('No leader.'));
});

it('cancelling ends a wait at once, and prevents further faults', async () => {
  const cancel = new AbortController();
  const driver = new Driver({}, cancel.signal);
  const waiting = driver.until('leader', () => null);
  await vi.advanceTimersByTimeAsync(1);
  cancel.abort();
  await expect(waiting).rejects.toThrow(Cancelled);
  await expect(driver.setRules([])).rejects.toThrow(Cancelled);
  await expect(driver.takeDown('A', 'crash')).rejects.toThrow(Cancelled);
  await expect(driver.campaign('A')).rejects.toThrow(Cancelled);
});

it('healing undoes the faults that are left, including a rule that could not be cleared before', async () => {
  const clearRules = vi.fn<ClusterPort['clearRules']>().mockResolvedValue();
  const act = vi.fn<ClusterPort['act']>().mockResolvedValue();
  const setRules = vi.fn<ClusterPort['setRules']>().mockResolvedValue();
  const driver = new Driver({ setRules, clearRules, act });
  await driver.setRules(['a', 'b'].map((id) => ({ id, kind: 'drop' })));
  expect(setRules.mock.lastCall).toMatchObject([[{ id: 'own:a' }, { id: 'own:b' }]]);
  await driver.clearRules(['own:a']);
  clearRules.mockRejectedValueOnce(new Error('No node.'));
  await expect(driver.clearRules(['own:b'])).rejects.toThrow('No node.');
  await driver.takeDown('A', 'pause');
  await driver.takeDown('B', 'crash');
  await driver.bringBack('A');
  expect(await driver.heal()).toEqual([]);
  expect(clearRules).toHaveBeenLastCalledWith(['own:b']);
  expect(act.mock.calls.map(String)).toEqual(['pause,A', 'crash,B', 'resume,A', 'restart,B']);
});

it('keys are deleted at the next member if one fails, and reported if all fail', async () => {
  const asked: string[] = [];
  const options: unknown[] = [];
  const call: ClusterPort['call'] = (member, method, args) => {
    asked.push(`${method} at ${member}`);
    options.push(args.at(-1));
    if (member === 'A') return Promise.reject(new Error('No node.'));
    return Promise.resolve({ outcome: method === 'abd.put' ? 'unknown' : 'ok' });
  };
  expect(await new Driver({ call }).deleteAt(['A', 'B'])).toEqual(['z']);
  expect(options).toEqual(asked.map(() => ({ timeoutMs: 5000 })));
  expect(asked.join('; ')).toBe(
    'raft.transact at A; abd.put at A; raft.transact at B; raft.transact at B; abd.put at B',
  );
});
