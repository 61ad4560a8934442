import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { leftMsOf } from '../../../../../src/shared/base/deadline.ts';
import type { Schema } from '../../../../../src/tab/api/schemas.ts';
import type { UntilShown } from '../../../../../src/tab/data/reads/readable-data.ts';
import { settled } from '../../../../support/held-storage.ts';
import { pageRig, tracked, type FakeNode } from '../page-rig.ts';

const schema = (): Schema => ({ '~standard': { validate: (value) => ({ value }) } });
const scopesOf = ({ requests }: FakeNode): unknown[] =>
  requests.splice(0).map((request) => 'scope' in request && request.scope);

describe('the timeout', () => {
  it.each([
    [0, 5000, 30_000],
    [300.01, 6001, 30_000],
    [1000, 20_000, 40_000],
    [60_000, 160_000, 320_000],
  ])(
    'at a round trip of %d ms is %i ms by default, and %i ms for transactions',
    (roundTripMs, ...expected) => {
      const { data } = pageRig({ roundTripMs: () => roundTripMs });
      expect([data.defaultTimeoutMs, data.longTimeoutMs]).toEqual(expected);
    },
  );

  it('is extended by transfers only if it is the default', () => {
    const { clock, data } = pageRig();
    const timeouts = [undefined, {}, { timeoutMs: 5000 }, { timeoutMs: 0.5 }].map((options) =>
      data.startTimeout(options),
    );
    expect(timeouts).toMatchObject([{ idleMs: 5000 }, { idleMs: 5000 }, 5000, 0.5]);
    expect(leftMsOf(data.startTimeout({}, 70), clock.now())).toBe(70);
  });
});

describe('a warning', () => {
  it('is logged once per problem and schema, without its details', () => {
    const log = vi.fn();
    const onNotice = vi.fn();
    const { data } = pageRig({ log, onNotice, schemas: { 'a/': schema(), 'b/': schema() } });
    for (const key of ['a/1', 'a/2', 'b/1']) data.warnOnce(key, 'First.', 'Private.');
    data.warnOnce('a/1', 'Second.');
    const logged = ['First.', 'First.', 'Second.'].map((text) => ['warn', text, { type: 'notice' }]);
    expect([log.mock.calls, onNotice.mock.calls]).toEqual([logged, []]);
  });

  it('goes to the test kit, or else to the console, with its details', () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    onTestFinished(() => warn.mockRestore());
    const onNotice = vi.fn();
    pageRig({ onNotice }).data.warnOnce('k', 'Problem.', 'Details.');
    pageRig().data.warnOnce('k', 'Problem.');
    expect(onNotice.mock.calls).toEqual([[{ level: 'warning', text: 'Problem. Details.' }]]);
    expect(warn.mock.calls).toEqual([['tabraft: Problem.']]);
  });
});

const A = schema();
const B = schema();
it.each([
  ['the same schemas', { a: A, b: B }, 0],
  ['a changed schema', { a: A, b: schema() }, 1],
  ['another prefix', { a: A, b: B, c: A }, 1],
  ['one prefix less', { a: A }, 1],
])('a hot reload with %s updates the views only if needed, in a microtask', async (_, schemas, updates) => {
  const { data } = pageRig({ schemas: { a: A, b: B } });
  const listener = vi.fn();
  data.schemaListeners.add(listener);
  data.replaceSchemas(schemas);
  expect(listener).not.toHaveBeenCalled();
  await settled();
  expect([listener.mock.calls.length, data.schemas]).toEqual([updates, schemas]);
});

it('a value that cannot be decoded fails with its key and the cause', () => {
  const cause = new Error('the reason');
  const decode = (): never => {
    throw cause;
  };
  const { data } = pageRig({ codec: { encode: String, decode } });
  const message = 'The codec cannot decode the value of the key "k": the reason';
  expect(() => data.decode('k', '')).toThrow(
    expect.objectContaining({ code: 'undecodable', outcome: 'failed', message, cause }) as Error,
  );
});

it.each([
  ['without a deadline', undefined, 5000],
  ['with a deadline', 300, 2300],
  ['that is long overdue', -9000, 0],
])('a write %s waits for each overlapping view once, for a limited time', async (_, leftMs, withinMs) => {
  const { clock, data } = pageRig();
  let show = (): void => undefined;
  const behind = vi.fn<UntilShown>(() => new Promise((resolve) => (show = resolve)));
  const elsewhere = vi.fn<UntilShown>();
  data.views.add({ prefix: 'a' }, behind);
  data.views.add({ key: 'a1' }, () => null);
  data.views.add({ prefix: 'b' }, elsewhere);
  const deadline = leftMs === undefined ? undefined : clock.now() + leftMs;
  const isShown = tracked(data.untilShown([{ key: 'a1' }, { key: 'a2' }], 7, deadline));
  await settled();
  expect([isShown(), behind.mock.calls, elsewhere.mock.calls]).toEqual([false, [[7, withinMs]], []]);
  show();
  await settled();
  expect(isShown()).toBe(true);
});

describe('a watch from a revision that may belong to another history', () => {
  function withAmbiguous(...revisions: number[]) {
    const rig = pageRig();
    const note = vi.fn();
    rig.data.seenRevisions = () => ({ note, isAmbiguous: (revision) => revisions.includes(revision) });
    return { ...rig, note, revisions };
  }

  it('starts with the full state, reports the gap, and records the revision that it shows', async () => {
    const { data, node, ports, note } = withAmbiguous(4);
    const onMissed = vi.fn();
    const watch = data.watch({ key: 'a', from: 5 }, { onMissed });
    expect(scopesOf(node)).toEqual([{ key: 'a' }]);
    ports[0]?.onmessage?.({ data: { type: 'state', revision: 9, items: [] } });
    await watch.next();
    expect([onMissed.mock.calls, note.mock.calls]).toEqual([[[9, []]], [[9]]]);
  });

  it('restarts once if that turns out later, unless it has ended', async () => {
    const { data, node, revisions } = withAmbiguous();
    data.watch({ key: 'ambiguous', from: 5 });
    data.watch({ key: 'clear', from: 6 });
    data.watch({ key: 'aborted', from: 5 }, { signal: AbortSignal.abort() });
    await data.watch({ key: 'ended', from: 5 }).return?.();
    expect(scopesOf(node)).toHaveLength(3);
    revisions.push(4);
    data.checkResumedWatches();
    data.checkResumedWatches();
    expect(scopesOf(node)).toEqual([{ key: 'ambiguous' }]);
  });
});

describe('a running watch', () => {
  function running() {
    const rig = pageRig();
    const watch = rig.data.open({ key: 'a' }, function* ({ revision }) {
      yield revision;
    });
    return { ...rig, watch };
  }

  it('forgets its revision and mark after a move to another cluster, unless it has ended', () => {
    const { data, node, ports, watch } = running();
    ports[0]?.onmessage?.({ data: { type: 'state', revision: 9, items: [], mark: 3 } });
    data.forgetRevisions();
    watch.end(null);
    data.restart(watch);
    expect(scopesOf(node)).toStrictEqual([{ key: 'a' }, { key: 'a' }]);
  });

  it('ignores its node as soon as it has forgotten its revision', () => {
    const { ports, watch } = running();
    watch.forgetRevision();
    expect(ports).toMatchObject([{ said: ['end', 'closed'], onmessage: null }]);
  });

  it('passes requests to its node, and keeps its additional scopes for the next one', () => {
    const { data, node, ports, watch } = running();
    const also = [{ key: 'b' }];
    watch.ask();
    watch.ask(70);
    watch.reach(9);
    watch.watchAlso(also);
    expect(ports[0]?.said).toEqual(['now', 70, { reach: 9 }, also]);
    data.restart(watch);
    expect(scopesOf(node).at(-1)).toEqual({ key: 'a', also });
  });

  it.each([
    ['early', false],
    ['unconfirmed', true],
  ] as const)('that has had only %s data counts as resumed: %s', (standing, isResumed) => {
    const { data, node, ports, watch } = running();
    ports[0]?.onmessage?.({ data: { type: 'state', revision: 9, items: [], standing } });
    data.restart(watch);
    expect(node.requests.at(-1)).toMatchObject({ isResumed });
  });
});
