import fc from 'fast-check';
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { targetOf } from '../../../../../src/rooms/devtools/room/target.ts';
import { withActions, type ActionScope } from '../../../../../src/rooms/library/actions/index.ts';
import type { Codec, Schema } from '../../../../../src/rooms/library/index.ts';
import { isAccepted } from '../../../../support/accepted.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

interface Kind {
  readonly codec?: Codec<unknown>;
  readonly schema: Schema;
  /** Readers get these values as they were written. */
  readonly readable: fc.Arbitrary<unknown>;
  readonly unreadable: fc.Arbitrary<unknown>;
}

const dates = fc.date({ noInvalidDate: true });
const KINDS: Record<string, Kind> = {
  'a date': {
    schema: z.object({ due: z.date().optional() }),
    readable: fc.constant({}),
    unreadable: fc.record({ due: dates }),
  },
  'a coerced date': { schema: z.coerce.date(), readable: dates, unreadable: fc.constant(new Date(NaN)) },
  'a list with gaps': {
    schema: v.array(v.optional(v.number())),
    readable: fc.array(fc.integer()),
    unreadable: fc.tuple(fc.integer(), fc.constant(undefined)),
  },
  'a schema that rejects its output': {
    schema: z.union([z.boolean(), z.string().transform((text) => text.length)]),
    readable: fc.boolean(),
    unreadable: fc.string(),
  },
  'a schema that returns null': {
    schema: z.number().nullable().catch(null),
    readable: fc.integer(),
    unreadable: fc.string(),
  },
  'a codec that rejects its output': {
    codec: { encode: String, decode: BigInt },
    schema: z.unknown(),
    readable: fc.bigInt(),
    unreadable: fc.integer().map((whole) => whole + 0.5),
  },
};

type Tx = ActionScope<unknown>;

async function openRoom(tabs: SimTabs, { codec, schema }: Pick<Kind, 'codec' | 'schema'>) {
  const options = {
    app: 'test',
    signaling: '/signaling',
    codec: codec ?? ('json' as const),
    schemas: { '': schema },
  };
  const leader = await tabs.openTab().openCluster<unknown>(options);
  const follower = await tabs.openTab().openCluster<unknown>({ ...options, invitation: leader.invitation });
  const invitation = await leader.invite({
    read: [''],
    actions: ['act', 'later'],
    presence: ['people'],
    channels: ['news'],
  });
  const guest = await tabs.openTab().openGuest<unknown>({ ...options, invitation });
  await Promise.all([follower.ready(), guest.ready()]);
  return { leader, follower, guest };
}

it.each(Object.entries(KINDS))(
  'each write is either rejected as invalid or readable by all tabs: %s',
  (_, kind) =>
    inTabs(async (tabs) => {
      const { leader, follower, guest } = await openRoom(tabs, kind);
      let value: unknown;
      const rules = { version: 1, actions: { act: (tx: Tx, key: string) => tx.put(key, value) } };
      const ofMember = withActions(follower, rules);
      const ofGuest = withActions(guest, rules);
      const memberPresence = follower.presence('people');
      const guestPresence = guest.presence('people');
      const writesByKey: Record<string, (key: string) => Promise<unknown>> = {
        leader: (key) => leader.put(key, value),
        follower: (key) => follower.put(key, value),
        ephemeral: (key) => follower.put(key, value, { ephemeral: true }),
        transact: (key) => follower.transact({ then: [{ put: key, value }] }),
        otherwise: (key) =>
          follower.transact({ if: [{ key, version: 99 }], then: [], else: [{ put: key, value }] }),
        update: (key) => follower.update(key, () => value),
        runTransaction: (key) => follower.runTransaction((tx) => tx.put(key, value)),
        action: (key) => ofMember.run('act', key),
        guestAction: (key) => ofGuest.run('act', key),
        [memberPresence.key]: () => memberPresence.set(value),
        [guestPresence.key]: () => guestPresence.set(value),
      };
      const expected = new Map<string, unknown>();
      for (const [readable, unreadable] of fc.sample(fc.tuple(kind.readable, kind.unreadable), {
        seed: 1,
        numRuns: 3,
      })) {
        for (const [key, write] of Object.entries(writesByKey)) {
          value = readable;
          await write(key);
          expected.set(key, readable);
          value = unreadable;
          expect(await isAccepted(() => write(key)), key).toBe(false);
        }
        for (const reader of [leader, follower, guest])
          expect(new Map((await reader.entries()).map((entry) => [entry.key, entry.value]))).toEqual(
            expected,
          );
      }
    })(),
);

it(
  'the error of an unreadable write names the key and the field',
  inTabs(async (tabs) => {
    const { follower } = await openRoom(tabs, { schema: z.object({ due: z.date() }) });
    await expect(follower.put('todo', { due: new Date(0) })).rejects.toThrow(
      /"todo" could not be read once it is encoded: value\.due: .*expected date, received string/,
    );
  }),
);

it(
  'a presence stores the same value as put',
  inTabs(async (tabs) => {
    const { follower } = await openRoom(tabs, {
      schema: z.string().transform((text) => text.toUpperCase()),
    });
    const people = follower.presence('people');
    await people.set('a');
    await follower.put('put', 'a');
    const stored = await targetOf(follower).data.items([people.key, 'put'], undefined);
    expect(stored.map(({ value }) => value)).toEqual(['"A"', '"A"']);
  }),
);

it(
  'a call or a timer is invalid if its action could not read the arguments',
  inTabs(async (tabs) => {
    const { follower, guest } = await openRoom(tabs, { schema: z.unknown() });
    const actions = {
      act: (tx: Tx, due: Date) => tx.put('due', due),
      later(tx: Tx, isCancelled: boolean): void {
        tx.schedule('timer', { action: 'act', args: [new Date(0)], at: tx.now });
        if (isCancelled) tx.cancel('timer');
        else tx.put('scheduled', true);
      },
    };
    for (const caller of [follower, guest]) {
      const { run } = withActions(caller, { version: 1, actions, args: { act: [z.date()] } });
      expect(await isAccepted(() => run('act', new Date(0)))).toBe(false);
      expect(await isAccepted(() => run('later', false))).toBe(false);
      await run('later', true);
    }
    expect(await follower.entries()).toEqual([]);
  }),
);

it(
  'arguments, results, and view and channel values are either rejected or delivered as JSON',
  inTabs(async (tabs) => {
    const { leader, follower, guest } = await openRoom(tabs, { schema: z.unknown() });
    const anything = fc.anything({
      withDate: true,
      withMap: true,
      withBigInt: true,
      stringUnit: 'binary',
      maxDepth: 2,
    });
    const nested = [600, 30_000].map((depth): unknown => JSON.parse('['.repeat(depth) + ']'.repeat(depth)));
    const samples = [...fc.sample(anything, { seed: 1, numRuns: 40 }), ...nested, '\ud83d', '"'.repeat(2046)];
    let value: unknown;
    let heard: unknown;
    const rules = { version: 1, actions: { act: (_: Tx, given: unknown = value) => given } };
    withActions(leader, rules);
    leader.channel('news').subscribe((message) => (heard = message.value));
    let accepted = 0;
    for (const sender of [follower, guest]) {
      const { run } = withActions(sender, rules);
      const view = sender.live({ key: 'key' });
      const channel = sender.channel<unknown>('news');
      const trips = {
        argument: () => run('act', value),
        result: () => run('act'),
        async view() {
          const { revision } = await follower.put('key', value);
          await tabs.until(() => view.getSnapshot().revision >= revision);
          return view.getSnapshot().entries[0]?.value;
        },
        async channel() {
          heard = undefined;
          await tabs.until(() => channel.send(value));
          await tabs.until(() => heard !== undefined);
          return heard;
        },
      };
      for (const sample of samples) {
        value = [sample];
        for (const [name, trip] of Object.entries(trips)) {
          let arrived: unknown;
          if (!(await isAccepted(async () => (arrived = await trip())))) continue;
          accepted += 1;
          expect(JSON.stringify(arrived), name).toBe(JSON.stringify(value));
        }
      }
    }
    expect(accepted).toBeGreaterThan(100);
  }),
);
