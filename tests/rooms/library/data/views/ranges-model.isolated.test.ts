import { beforeAll, describe, expect, it } from 'vitest';
import { createRandom, nextInteger, type Random } from '../../../../../src/core/common/random.ts';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import type { Cluster, LiveView, Range, Snapshot } from '../../../../../src/rooms/library/index.ts';
import { createRoomWorker } from '../../../../../src/rooms/library/worker/app-node.ts';
import type { RoomWorkerPlatform } from '../../../../../src/rooms/library/worker/platform/platform.ts';
import { SimBrowser } from '../../../../../src/rooms/simulated-browser/device/browser.ts';
import { SimTab } from '../../../../../src/rooms/simulated-browser/tab.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../../support/release-tabs.ts';
import { openWith, type Tx } from '../../../../support/sim-actions.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, SimTabs } from '../../../../support/sim-tabs.ts';
import { framesIn, VIEW_KINDS } from '../../../../support/view-frames.ts';
import { gateCount } from '../../../../support/gate-sample.ts';

const SEEDS = Array.from(
  { length: Number(process.env['RANGE_SEEDS'] ?? gateCount(1, 2)) },
  (_, index) => index + 1,
);
const KEYS = 120;
const SPARE_KEYS = 32;
const PATIENT = { timeoutMs: 60_000 };

/** Null deletes the key. */
type Edit = [key: string, value: unknown];
type State = ReadonlyMap<string, unknown>;
type PrefixRange = Range & { readonly prefix: string };

const ACTIONS = {
  version: 1,
  actions: {
    edit(tx: Tx, edits: [string, number | null][]): void {
      for (const [key, value] of edits) {
        if (value === null) tx.delete(key);
        else tx.put(key, value);
      }
    },
  },
};

const keyOf = (number: number): string => `t/${String(number).padStart(3, '0')}`;

function edited(state: State, edits: readonly Edit[]): State {
  return new Map([...new Map([...state, ...edits])].filter(([, value]) => value !== null));
}

function windowOf(state: State, { prefix, from = '', to = '~', limit, reverse }: PrefixRange): string {
  const keys = [...state.keys()].filter((key) => key.startsWith(prefix) && key >= from && key < to).sort();
  if (reverse === true) keys.reverse();
  return JSON.stringify(keys.slice(0, limit).map((key) => [key, state.get(key)]));
}

const oneIn = (random: Random, count: number): boolean => nextInteger(random, 1, count) === 1;

function drawRange(random: Random): PrefixRange {
  const prefix = oneIn(random, 4) ? `t/0${nextInteger(random, 0, 2)}` : 't/';
  if (oneIn(random, 6)) return { prefix };
  return {
    prefix,
    reverse: oneIn(random, 2),
    ...(oneIn(random, 3) && { from: keyOf(nextInteger(random, 0, 80)) }),
    ...(oneIn(random, 3) && { to: keyOf(nextInteger(random, 50, KEYS)) }),
    ...(!oneIn(random, 5) && { limit: nextInteger(random, 1, 12) }),
  };
}

/** Either a few scattered edits, or a run of keys that are all set or all deleted. */
function drawEdits(random: Random): [string, number | null][] {
  const drawValue = () => (oneIn(random, 2) ? null : nextInteger(random, 0, 999));
  if (!oneIn(random, 3))
    return Array.from({ length: 12 }, () => [keyOf(nextInteger(random, 0, KEYS)), drawValue()]);
  const start = nextInteger(random, 0, KEYS);
  const value = drawValue();
  return Array.from({ length: nextInteger(random, 1, KEYS) }, (_, at) => [keyOf((start + at) % KEYS), value]);
}

interface Frame {
  readonly range: PrefixRange;
  readonly snapshot: Snapshot<unknown> & { readonly pending?: boolean };
  /** The edits of the latest predicted call. */
  readonly call: readonly Edit[];
}

/** Records the room's state at each revision with a plain watch, and every snapshot of the views. */
class Model {
  call: readonly Edit[] = [];
  readonly frames: Frame[] = [];
  readonly #states: { revision: number; state: State }[] = [];

  async follow(room: Cluster<unknown>): Promise<void> {
    let state: State = new Map();
    for await (const { revision, changes } of room.watch({ prefix: 't/' }, { batch: true })) {
      state = edited(
        state,
        changes.map(({ key, value }) => [key, value]),
      );
      this.#states.push({ revision, state });
    }
  }

  check({ range, snapshot, call }: Frame): void {
    const state =
      this.#states.findLast(({ revision }) => revision <= snapshot.revision)?.state ??
      new Map<string, unknown>();
    const allowed = [snapshot.pending === true ? edited(state, call) : state];
    if (call.filter(([key, value]) => value === null && state.has(key)).length > SPARE_KEYS)
      allowed.push(state);
    const shown = JSON.stringify(snapshot.entries.map(({ key, value }) => [key, value]));
    expect(
      allowed.map((each) => windowOf(each, range)),
      JSON.stringify(range),
    ).toContain(shown);
    expect(snapshot.error).toBeNull();
  }
}

async function exercise(tabs: SimTabs, seed: number, createTab: () => SimTab): Promise<void> {
  const random = createRandom(seed);
  const model = new Model();
  const host = await openWith(tabs, ACTIONS, createTab());
  await host.run(
    'edit',
    Array.from({ length: KEYS }, (_, at) => [keyOf(at), at]),
  );
  void model.follow(host.cluster);
  const member = await openWith(tabs, ACTIONS, createTab());
  await member.cluster.ready();
  const link = await host.cluster.invite({ read: ['t/'], actions: ['edit'] });
  const guestTab = tabs.openTab();
  const openGuest = async () => {
    const { guest } = await visit(tabs, link, guestTab, { cache: true });
    return { room: guest, ...withActions(guest, ACTIONS) };
  };
  let guest = await openGuest();
  const kinds: ((range: PrefixRange) => LiveView<unknown>)[] = [
    (range) => member.cluster.live(range),
    (range) => member.cluster.live({ ...range, predict: true }),
    (range) => member.live({ ...range, predict: true }),
    (range) => guest.room.live(range),
    (range) => guest.live(range),
  ];
  const open = (kind: (typeof kinds)[number], range = drawRange(random)) => {
    const view = kind(range);
    const revisions: number[] = [];
    view.subscribe((snapshot) => {
      revisions.push(snapshot.revision);
      model.frames.push({ range, snapshot, call: model.call });
    });
    return { kind, range, view, revisions };
  };
  let views = [...kinds, ...kinds, ...kinds].map((kind) => open(kind));
  const writeAtHost = () => {
    const edits = [...new Map(drawEdits(random))];
    const then = edits.map(([key, value]) => (value === null ? { delete: key } : { put: key, value }));
    return host.cluster.transact({ then }, PATIENT);
  };
  const act = (caller: typeof guest | typeof member) => {
    const edits = drawEdits(random);
    model.call = edits;
    return Promise.all([writeAtHost(), caller.run('edit', edits)]);
  };
  const steps: (() => Promise<unknown>)[] = [
    () => Promise.all([writeAtHost(), writeAtHost(), writeAtHost()]),
    () => act(member),
    () => act(guest),
    () => {
      const key = keyOf(nextInteger(random, 0, 12));
      const value = oneIn(random, 2) ? null : -1;
      model.call = [[key, value]];
      return Promise.all([
        writeAtHost(),
        value === null ? member.cluster.delete(key) : member.cluster.put(key, value),
      ]);
    },
    async () => {
      const crashed = oneIn(random, 2) ? host : member;
      crashed.tab.worker?.crash();
      if (crashed === host) await tabs.sleep(3000);
      await writeAtHost();
      // A tab gives up on a worker that keeps crashing soon after its start.
      await tabs.sleep(65_000);
    },
    async () => {
      guestTab.browser.isOffline = true;
      await writeAtHost();
      await tabs.sleep(12_000);
      guestTab.browser.isOffline = false;
    },
    async () => {
      for (const { view } of views) view.close();
      await guest.room.close();
      await writeAtHost();
      guest = await openGuest();
      views = views.map(({ kind, range }) => open(kind, range));
    },
  ];

  for (let round = 0; round < 25; round += 1) {
    views = views.map((each) => {
      if (!oneIn(random, 6)) return each;
      each.view.close();
      return open(each.kind);
    });
    await steps[nextInteger(random, 0, steps.length - 1)]?.();
    await Promise.all([guest.room.get('t/', PATIENT), member.cluster.get('t/', PATIENT)]);
    await tabs.sleep(2000);
    for (const frame of model.frames.splice(0)) model.check(frame);
    for (const { view, range, revisions } of views) {
      expect(view.getSnapshot().loaded).toBe(true);
      expect(view.getSnapshot().entries).toEqual(await host.cluster.entries(range));
      expect(revisions).toEqual([...revisions].sort((one, other) => one - other));
    }
  }
}

function runSeed(seed: number, createTab: (tabs: SimTabs) => SimTab): Promise<void> {
  const tabs = new SimTabs({ seed });
  return tabs.time.run(
    exercise(tabs, seed, () => createTab(tabs)),
    3_600_000,
  );
}

it.each(SEEDS)('every range snapshot matches the stored data at its revision (seed %i)', (seed) =>
  runSeed(seed, (tabs) => tabs.openTab()),
);

describe.skipIf(!hasReleases())('with 2.0.0', () => {
  let earlier: ReleaseCode;

  beforeAll(async () => {
    earlier = await loadRelease('2.0.0');
  }, 60_000);

  class AlternatingTab extends SimTab {
    #starts = 0;

    protected override serve(platform: RoomWorkerPlatform) {
      this.#starts += 1;
      if (this.#starts % 2 === 1) return createRoomWorker(platform);
      return earlier.createRoomWorker(platform, earlier.APP_NODE);
    }
  }

  it.each(SEEDS)('ranges stay correct when each restart changes the worker’s release (seed %i)', (seed) =>
    runSeed(seed, (tabs) => new AlternatingTab(tabs, new SimBrowser(tabs.time, tabs.options.diskMs))),
  );

  it.each(VIEW_KINDS)(
    'a guest’s %s refills after moving to a member on the older release and back',
    (_, live) =>
      inTabs(async (tabs) => {
        const first = await tabs.open();
        await first.cluster.transact({
          then: Array.from({ length: KEYS }, (_, at) => ({ put: keyOf(at), value: `"${at}"` })),
        });
        const { guest } = await visit(tabs, await first.cluster.invite({ read: ['t/'] }));
        const frames = framesIn(live(guest, { prefix: 't/', limit: 2 }));
        await tabs.until(() => frames.at(-1) === 'loaded 0 1');

        const old = await tabs.open(new ReleaseTab(earlier, tabs));
        await old.cluster.ready();
        await first.cluster.leave();
        await old.cluster.transact({ then: [{ deletePrefix: 't/0' }] });
        await tabs.until(() => frames.at(-1) === 'loaded 100 101');
        const newest = framesIn(live(guest, { prefix: 't/', limit: 1, reverse: true }));
        await tabs.until(() => newest.at(-1) === 'loaded 119');

        const last = await tabs.open();
        await last.cluster.ready();
        await old.cluster.leave();
        await last.cluster.transact({ then: [{ deletePrefix: 't/10' }] });
        await tabs.until(() => frames.at(-1) === 'loaded 110 111');
        expect([...new Set(frames)]).toEqual(['', 'loaded 0 1', 'loaded 100 101', 'loaded 110 111']);
      })(),
  );
});
