import { assert, describe, expect, it } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { visit } from '../../../support/sim-guests.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { gateSample } from '../../../support/gate-sample.ts';

/** Messages and disks are much faster than a heartbeat, so a result that waits for one stands out. */
const FAST = { networkMs: [2, 2], diskMs: [1, 1], portMs: [0, 0] } as const;
/** The time of a message in one direction, on a slow network. */
const DELAY_MS = 75;
const LIMIT_MS = APP_DEFAULTS.timing.heartbeatMs;
/** Each step begins after one of these pauses, so that it meets the idle heartbeats at different moments. */
const PAUSES_MS = [3000, 3130, 3270];

interface Pair {
  readonly tabs: SimTabs;
  readonly actor: Cluster;
  readonly observer: Cluster;
  /** Each step has a name of its own. */
  readonly name: string;
}

/** Prepares a step, and returns the function that makes it and waits for its result. */
type Step = (pair: Pair) => Promise<() => Promise<unknown>> | (() => Promise<unknown>);

const LOCAL = { consistency: 'local' } as const;

function shows({ tabs, observer, name }: Pair): () => Promise<void> {
  return () => tabs.until(async () => (await observer.get(name, LOCAL)) !== null);
}

/** Resolves once the lock is held, with the function that releases it. */
function hold(cluster: Cluster, name: string): Promise<() => void> {
  return new Promise((onHeld) => void cluster.locks.request(name, () => new Promise<void>(onHeld)));
}

const STEPS: Record<string, Step> = {
  'a write shows': (pair) => () => Promise.all([pair.actor.put(pair.name, '1'), shows(pair)()]),
  'the last of ten writes shows': (pair) => async () => {
    const earlier = Array.from({ length: 9 }, (_, at) => pair.actor.put(`${pair.name}/${at}`, '1'));
    await Promise.all([...earlier, pair.actor.put(pair.name, '1'), shows(pair)()]);
  },
  'a read follows a write':
    ({ actor, observer, name }) =>
    async () => {
      await actor.put(name, '1');
      await observer.get(name);
    },
  'an update shows': (pair) => () => Promise.all([pair.actor.update(pair.name, () => '1'), shows(pair)()]),
  'a presence shows': ({ tabs, actor, observer, name }) => {
    let count = 0;
    observer.presence(name).subscribe(({ entries }) => (count = entries.length));
    return () => Promise.all([actor.presence(name).set('here'), tabs.until(() => count === 1)]);
  },
  'a lock passes on': async ({ actor, observer, name }) => {
    const release = await hold(actor, name);
    const next = observer.locks.request(name, () => undefined);
    return () => {
      release();
      return next;
    };
  },
  'a channel delivers': ({ actor, observer, name }) => {
    const received = new Promise((resolve) => observer.channel(name).subscribe(resolve));
    return () => {
      actor.channel(name).send(1);
      return received;
    };
  },
};

async function durationOf(tabs: SimTabs, pauseMs: number, step: () => Promise<unknown>): Promise<number> {
  await tabs.sleep(pauseMs);
  const start = tabs.time.now;
  await step();
  return tabs.time.now - start;
}

/** The leader and a member of each other kind. */
function pairsOf(all: OpenTab[]): (readonly [Cluster, Cluster])[] {
  const chosen = [...new Set([all[0], all[1], all.at(-1)])].flatMap((each) => each?.cluster ?? []);
  return chosen.flatMap((actor) =>
    chosen.filter((other) => other !== actor).map((other) => [actor, other] as const),
  );
}

describe.each(
  gateSample(2, [
    { letters: 'ab', voters: 3 },
    { letters: 'abc', voters: 3 },
    { letters: 'aa', voters: 3 },
    { letters: 'Kab', voters: 3 },
    { letters: 'abcde', voters: 3 },
    { letters: 'abcde', voters: 5 },
  ]),
)(
  'in the room $letters with up to $voters voters, without waiting for a heartbeat,',
  ({ letters, voters }) => {
    async function gather(tabs: SimTabs): Promise<OpenTab[]> {
      tabs.policy = { voters };
      return tabs.gather(letters);
    }

    it.each(Object.entries(STEPS))('%s', (_, prepare) =>
      inTabs(async (tabs) => {
        const durations: number[] = [];
        for (const [actor, observer] of pairsOf(await gather(tabs)))
          for (const pauseMs of PAUSES_MS) {
            const step = await prepare({ tabs, actor, observer, name: `step-${durations.length}` });
            durations.push(await durationOf(tabs, pauseMs, step));
          }
        expect(Math.max(...durations), durations.join()).toBeLessThan(LIMIT_MS);
      }, FAST)(),
    );

    it(
      'the leader’s write is visible everywhere with no extra round trip after its commit',
      inTabs(
        async (tabs) => {
          const [actor, ...others] = (await gather(tabs)).map(({ cluster }) => cluster);
          assert(actor?.status.role === 'leader');
          for (const pauseMs of PAUSES_MS) {
            const name = `step-${pauseMs}`;
            await tabs.sleep(pauseMs);
            await actor.put(name, '1');
            const everywhere = () =>
              Promise.all(others.map((observer) => shows({ tabs, actor, observer, name })()));
            expect(await durationOf(tabs, 0, everywhere)).toBeLessThan(1.2 * DELAY_MS);
          }
        },
        { ...FAST, networkMs: [DELAY_MS, DELAY_MS] },
      ),
    );

    it(
      'each member’s action becomes visible to a guest',
      inTabs(async (tabs) => {
        const all = await gather(tabs);
        assert(all[0]);
        const actions = {
          write: (tx: { put(key: string, value: string): void }, key: string) => tx.put(key, '1'),
        };
        const runners = all.map(({ cluster }) => withActions(cluster, { version: 1, actions }));
        const { guest } = await visit(tabs, await all[0].cluster.invite({ read: [''] }));
        let keys: string[] = [];
        guest.live({ prefix: 'step' }).subscribe(({ entries }) => (keys = entries.map(({ key }) => key)));
        await guest.ready();
        const durations: number[] = [];
        for (const runner of runners)
          for (const pauseMs of PAUSES_MS) {
            const key = `step-${durations.length}`;
            const step = () => Promise.all([runner.run('write', key), tabs.until(() => keys.includes(key))]);
            durations.push(await durationOf(tabs, pauseMs, step));
          }
        expect(Math.max(...durations), durations.join()).toBeLessThan(LIMIT_MS);
      }, FAST),
    );
  },
);
