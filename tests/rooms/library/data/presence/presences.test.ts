import { describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import type { QuorumState } from '../../../../../src/rooms/library/data/presence/absent-entries.ts';
import { Presences } from '../../../../../src/rooms/library/data/presence/presence.ts';
import { sleep } from '../../../../../src/shared/base/clock.ts';
import { ClusterError } from '../../../../../src/tab/api/cluster-error.ts';
import type { DataDeps } from '../../../../../src/tab/data/writes/shared-data.ts';
import { observe, ScriptedData } from '../../../../support/scripted-data.ts';

/** This tab runs the member `me`, and the presence `p` has entries of `x` and `y`. */
async function setUp(deps?: Partial<DataDeps<string>>) {
  const data = new ScriptedData(deps);
  const tab = { member: 'me' as string | null, quorum: 'present' as QuorumState, reached: ['x', 'y'] };
  const presences = new Presences({
    data,
    memberOf: () => tab.member,
    quorumOf: () => tab.quorum,
    isReached: (member) => tab.reached.includes(member),
  });
  const people = presences.hold('p');
  const deliver = () =>
    data.send({ type: 'state', revision: data.revision, items: [...data.stored.values()] });
  const change = (changes: Partial<typeof tab>) => {
    Object.assign(tab, changes);
    presences.onChange();
    return data.pass();
  };
  data.write('p/x', 'x');
  data.write('p/y', 'y');
  await deliver();
  // As in a real tab, a commit resolves once the views show it.
  const commit = data.commit.bind(data);
  data.commit = async (...given) => {
    const result = await commit(...given);
    await deliver();
    return result;
  };
  const shown = () => people.getSnapshot().entries.map(({ value }) => value);
  const settle = async () => {
    for (let round = 0; round < 3; round += 1) await data.pass();
  };
  const sent = () =>
    data.commits.map(({ instructions }) =>
      instructions.map((each) => `${each.key}=${'val' in each ? each.val : ''}`).join(),
    );
  return { data, presences, people, deliver, change, shown, settle, sent };
}

describe('the entry of an unreachable tab', () => {
  it.each<[QuorumState, string[]]>([
    ['present', ['x', 'y']],
    ['unknown', ['x', 'y']],
    ['lost', ['y']],
  ])('is hidden only without a quorum (%s)', async (quorum, expected) => {
    const { change, shown } = await setUp();
    await change({ quorum, reached: ['y'] });
    expect(shown()).toEqual(expected);
  });

  it.each([
    [0, 15_000],
    [2000, 25_000],
  ])('stays hidden at a round trip of %i ms for %i ms after the quorum returns', async (roundTripMs, ms) => {
    const { data, change, shown } = await setUp({ roundTripMs: () => roundTripMs });
    await change({ quorum: 'lost', reached: ['y'] });
    await change({ quorum: 'present' });
    await data.pass(1000);
    await change({});
    await data.pass(ms - 1001);
    expect([shown(), data.clock.pendingTimers]).toEqual([['y'], 1]);
    await data.pass(1);
    expect([shown(), data.clock.pendingTimers]).toEqual([['x', 'y'], 0]);
  });

  it('stays hidden during an election, after which the wait starts again', async () => {
    const { data, change, shown } = await setUp();
    await change({ quorum: 'lost', reached: ['y'] });
    await change({ quorum: 'present' });
    await change({ quorum: 'unknown' });
    await data.pass(60_000);
    await change({ quorum: 'present' });
    await data.pass(14_999);
    expect(shown()).toEqual(['y']);
    await data.pass(1);
    expect(shown()).toEqual(['x', 'y']);
  });

  it.each(['is reached', 'rewrites it'])('returns at once if its tab %s', async (how) => {
    const { data, change, deliver, shown } = await setUp();
    await change({ quorum: 'lost', reached: ['y'] });
    await change({ quorum: 'present' });
    if (how === 'rewrites it') data.write('p/x', 'x');
    await (how === 'is reached' ? change({ reached: ['x', 'y'] }) : deliver());
    expect([shown(), data.clock.pendingTimers]).toEqual([['x', 'y'], 0]);
  });

  it('leaves no timer or watch behind when the presence closes', async () => {
    const { data, people, change, sent } = await setUp();
    await change({ quorum: 'lost', reached: [] });
    await change({ quorum: 'present' });
    people.close();
    await data.pass();
    expect([data.clock.pendingTimers, data.views.isEmpty, sent()]).toEqual([0, true, []]);
  });
});

describe('a tab’s own entry', () => {
  it('is an ephemeral key named after the member, and is deleted by null', async () => {
    const { data, people, shown, sent } = await setUp();
    await people.set('Ada');
    expect([people.key, data.stored.get('p/me')?.owner, shown()]).toEqual(['p/me', 0, ['Ada', 'x', 'y']]);
    await people.set(null);
    people.close();
    await data.pass();
    expect(sent()).toEqual(['p/me=Ada', 'p/me=null']);
    expect(data.commits[1]?.instructions).toEqual([{ op: 'SET', key: 'p/me', val: null }]);
  });

  it('must pass its schema', async () => {
    const { people, sent } = await setUp({ schemas: { 'p/': z.string().max(3) } });
    await expect(people.set('too long')).rejects.toMatchObject({ code: 'invalid' });
    expect(sent()).toEqual([]);
  });

  it('is shown without a quorum only while it is set', async () => {
    const { data, people, change, shown } = await setUp();
    await people.set('Ada');
    await change({ quorum: 'lost', reached: [] });
    expect(shown()).toEqual(['Ada']);
    data.beforeCommit = () => new Promise(() => undefined);
    void people.set(null);
    await data.pass(2000);
    expect([shown(), data.waits.awaited]).toEqual([[], 'cluster']);
  });

  it('is written again once it is missing', async () => {
    const { data, people, deliver, settle, sent } = await setUp();
    await people.set('Ada');
    data.write('p/me', null);
    await deliver();
    await settle();
    expect(sent()).toEqual(['p/me=Ada', 'p/me=Ada']);
  });

  it('is written once if the view has not loaded', async () => {
    const data = new ScriptedData();
    const deps = { data, memberOf: () => 'me', quorumOf: () => 'present' as const, isReached: () => true };
    data.beforeCommit = () => sleep(data.clock, 1);
    void new Presences(deps).hold('p').set('Ada');
    await data.pass(1);
    expect([data.commits.length, data.waits.isIdle]).toEqual([1, true]);
  });

  it('moves to the key of a new member in one commit', async () => {
    const { people, change, settle, sent } = await setUp();
    await people.set('Ada');
    await change({ member: null });
    expect(people.key).toBe('p/me');
    await change({ member: 'new' });
    await settle();
    await people.set('Bob');
    expect(sent()).toEqual(['p/me=Ada', 'p/me=null,p/new=Ada', 'p/new=Bob']);
  });

  it('moves to the key of a new member even if the view shows that key already', async () => {
    const { people, change, settle, sent } = await setUp();
    await people.set('Ada');
    await change({ member: 'x' });
    await settle();
    expect(sent()).toEqual(['p/me=Ada', 'p/me=null,p/x=Ada']);
  });

  it('needs no write for a new member if it is not set', async () => {
    const { people, change, sent } = await setUp();
    await change({ member: 'new' });
    expect([people.key, sent()]).toEqual(['p/new', []]);
  });

  it('is deleted under its old key if the member changes before the deletion is sent', async () => {
    const { data, people, change, settle } = await setUp();
    data.beforeCommit = () => data.commits.length === 1 && sleep(data.clock, 10);
    void people.set('Ada');
    void people.set(null);
    await change({ member: 'new' });
    await data.pass(10);
    await settle();
    expect([...data.stored.keys()]).toEqual(['p/x', 'p/y']);
  });

  it.each([
    ['too-slow', 'rejected'],
    ['overloaded', 'resolved'],
  ] as const)('is retried after `%s`, and the call is %s', async (code, state) => {
    const { data, people, settle, shown } = await setUp();
    data.beforeCommit = () =>
      data.commits.length === 1 && Promise.reject(new ClusterError(code, 'failed', ''));
    const call = observe(people.set('Ada'));
    await data.pass(1000);
    await settle();
    expect([call.state, shown()]).toEqual([state, ['Ada', 'x', 'y']]);
  });

  it('is not written once the cluster has stopped', async () => {
    const { data, people, sent } = await setUp();
    data.calls.setNode(null, { code: 'closed', outcome: 'failed', reason: '' });
    await people.set('Ada');
    expect(sent()).toEqual([]);
  });

  it('is written by a reopened presence only after the old one’s deletion', async () => {
    const { data, presences, people, settle, sent } = await setUp();
    await people.set('Ada');
    await settle();
    data.beforeCommit = () => data.commits.length === 2 && sleep(data.clock, 10);
    people.close();
    void presences.hold('p').set('Bob');
    await data.pass();
    expect(sent()).toEqual(['p/me=Ada', 'p/me=null']);
    await data.pass(10);
    await settle();
    expect(data.stored.get('p/me')?.value).toBe('Bob');
  });
});

describe('a presence', () => {
  it('needs a name', async () => {
    const { presences } = await setUp();
    for (const name of ['', 5]) expect(() => presences.hold(name as string)).toThrow('expected a name');
  });

  it('is shared until its last holder closes it, and then keeps its snapshot', async () => {
    const { presences, people, change, shown } = await setUp();
    expect(presences.hold('p')).toBe(people);
    people.close();
    await people.set('Ada');
    void people.set(null);
    people.close();
    await change({ quorum: 'lost', reached: [] });
    expect(shown()).toEqual(['Ada', 'x', 'y']);
    await expect(people.set('Ada')).rejects.toThrow('This presence was closed.');
    expect(presences.hold('p')).not.toBe(people);
  });

  it('uses the current member when it is reopened', async () => {
    const { presences, people, change, settle, sent } = await setUp();
    await people.set('Ada');
    people.close();
    await settle();
    await change({ member: 'new' });
    await presences.hold('p').set('Bob');
    expect(sent()).toEqual(['p/me=Ada', 'p/me=null', 'p/new=Bob']);
  });

  it('publishes a snapshot for each change, and for nothing else', async () => {
    const { data, people, change, deliver, shown } = await setUp();
    const listener = vi.fn<() => void>();
    people.subscribe(listener);
    await change({});
    await deliver();
    expect(listener).toHaveBeenCalledTimes(1);
    await change({ quorum: 'lost', reached: ['x'] });
    await change({ reached: ['y'] });
    expect([shown(), Object.isFrozen(people.getSnapshot().entries)]).toEqual([['y'], true]);
    data.write('p/x', 'hidden');
    await deliver();
    expect(people.getSnapshot().revision).toBe(3);
    data.end(new ClusterError('not-running', 'failed', ''));
    await data.pass();
    expect(people.getSnapshot().error?.code).toBe('not-running');
  });

  it('follows each change of the reachable tabs', async () => {
    const { data, change, deliver, shown } = await setUp();
    data.write('p/z', 'z');
    await deliver();
    for (const reached of [['x'], ['x', 'y'], ['x', 'z'], []]) {
      await change({ quorum: 'lost', reached });
      expect(shown()).toEqual(reached);
    }
  });

  it('reports that an empty room has loaded, and that it is confirmed', async () => {
    const { data, presences } = await setUp();
    const empty = presences.hold('q');
    expect(data.feeds.at(-1)?.scope).toMatchObject({ prefix: 'q/', standing: 'unconfirmed' });
    await data.send({ type: 'state', revision: 0, items: [], standing: 'unconfirmed' });
    expect(empty.getSnapshot()).toMatchObject({ loaded: true, stale: true });
    await data.send({ type: 'changes', revision: 0, changes: [] });
    expect(empty.getSnapshot()).toMatchObject({ loaded: true, stale: false });
  });
});
