// @vitest-environment jsdom
import fc from 'fast-check';
import { createElement as h } from 'react';
import { flushSync } from 'react-dom';
import * as v from 'valibot';
import { expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import { ClusterProvider, useField } from '../../../../src/rooms/library/bindings/react.ts';
import type { PredictingView } from '../../../../src/tab/api/types.ts';
import type { Cluster, ClusterError } from '../../../../src/rooms/library/index.ts';
import { createTestNetwork, type TestNetwork } from '../../../../src/rooms/test-kits/index.ts';
import { createScreen, probe } from './support.ts';
import { gateCount } from '../../../support/gate-sample.ts';

// Tabs of two deploys edit one card with every kind of write. Each edit appends a unique word to one property, so the
// stored card shows which edits took effect, how often, and where. Each deletion has its own target: a key, a property or
// an array element. `EDIT_SEEDS=200` runs more seeds.

const SEEDS = Array.from({ length: Number(process.env['EDIT_SEEDS'] ?? gateCount(1, 6)) }, (_, at) => at + 1);
const STEPS = 80;
const APP = { app: 'test', signaling: '/signaling', codec: 'json' } as const;

// The old schemas keep unknown properties, because the library would otherwise refuse their edits.
const OLD_ZOD = z.looseObject({
  old: z.string(),
  fields: z.record(z.string(), z.string()),
  steps: z.array(z.looseObject({ name: z.string(), old: z.string() })),
  tags: z.array(z.looseObject({ name: z.string() })),
});
const OLD_VALIBOT = v.looseObject({
  old: v.string(),
  fields: v.record(v.string(), v.string()),
  steps: v.array(v.looseObject({ name: v.string(), old: v.string() })),
  tags: v.array(v.looseObject({ name: v.string() })),
});
const NEW = OLD_ZOD.extend({
  added: z.string().optional(),
  steps: z.array(z.object({ name: z.string(), old: z.string(), added: z.string().optional() })),
  tags: z.array(z.object({ name: z.string(), added: z.string().optional() })),
});
type Card = z.infer<typeof NEW>;

const PLACES = ['card', 'first', 'second'] as const;
const EMPTY: Card = {
  old: '',
  fields: {},
  tags: [],
  steps: [
    { name: 'first', old: '' },
    { name: 'second', old: '' },
  ],
};

interface Edit {
  readonly place: (typeof PLACES)[number];
  readonly property: 'old' | 'added';
  readonly word: string;
}

/** An edit of the card itself also reorders its steps. */
function apply(card: Card = EMPTY, { place, property, word }: Edit): Card {
  const append = <T extends Pick<Card, 'old' | 'added'>>(part: T): T => ({
    ...part,
    [property]: `${part[property] ?? ''} ${word}`,
  });
  if (place === 'card') return { ...append(card), steps: card.steps.toReversed() };
  return { ...card, steps: card.steps.map((step) => (step.name === place ? append(step) : step)) };
}

function editsIn(card: Card): Edit[] {
  return PLACES.flatMap((place) =>
    (['old', 'added'] as const).flatMap((property) => {
      const part = place === 'card' ? card : card.steps.find(({ name }) => name === place);
      return (part?.[property] ?? '')
        .split(' ')
        .slice(1)
        .map((word) => ({ place, property, word }));
    }),
  );
}

async function edit(tx: Pick<ActionScope<Card>, 'get' | 'put'>, given: Edit): Promise<void> {
  tx.put('card', apply((await tx.get('card'))?.value, given));
}

const WRITES = {
  update: (room, given) => room.update('card', (card) => apply(card, given)),
  transaction: (room, given) => room.runTransaction((tx) => edit(tx, given)),
  action: (room, given) => actionsOf(room).run('edit', given),
  // These replace whole values, so each gets a card of its own.
  put: (room, given) => room.put(`card/${given.word}`, apply(EMPTY, given)),
  transact: (room, given) =>
    room.transact({ then: [{ put: `card/${given.word}`, value: apply(EMPTY, given) }] }),
} satisfies Record<string, (room: Cluster<Card>, given: Edit) => Promise<unknown>>;

const deleteKey = (tx: Pick<ActionScope<Card>, 'delete'>, key: string): void => tx.delete(key);

const DELETIONS = {
  delete: (room, name) => room.delete(name),
  prefix: (room, name) => room.delete({ prefix: name }),
  transact: (room, name) => room.transact({ then: [{ delete: name }] }),
  update: (room, name) => room.update(name, () => null),
  transaction: (room, name) => room.runTransaction((tx) => tx.get(name).then(() => deleteKey(tx, name))),
  action: (room, name) => actionsOf(room).run('deleteKey', name),
  property: (room, name) =>
    room.update('card', (card = EMPTY) => ({
      ...card,
      fields: Object.fromEntries(Object.entries(card.fields).filter(([each]) => each !== name)),
    })),
  element: (room, name) =>
    room.update('card', (card = EMPTY) => ({ ...card, tags: card.tags.filter((tag) => tag.name !== name) })),
} satisfies Record<string, (room: Cluster<Card>, name: string) => Promise<unknown>>;
type Deletion = keyof typeof DELETIONS;

/** No target is a prefix of another. */
const targetOf = (step: number): string => `card/target/${step}/`;
const TARGETS = Array.from({ length: STEPS }, (_, step) => targetOf(step));

/** Stores each target as a key, as a property of the card, and as one of its tags. */
async function storeTargets(room: Cluster<Card>): Promise<void> {
  const fields = Object.fromEntries(TARGETS.map((name) => [name, '']));
  await room.put('card', { ...EMPTY, fields, tags: TARGETS.map((name) => ({ name, added: name })) });
  await room.transact({ then: TARGETS.map((put) => ({ put, value: EMPTY })) });
}

async function checkTargets(
  room: Cluster<Card>,
  deletions: ReadonlyMap<string, Promise<string>>,
): Promise<void> {
  const { fields, tags } = (await room.get('card'))?.value ?? expect.unreachable();
  const remaining = {
    key: (await room.entries()).map(({ key }) => key),
    property: Object.keys(fields),
    element: tags.map(({ name }) => name),
  };
  for (const [form, names] of Object.entries(remaining))
    for (const name of TARGETS) {
      const outcome = await deletions.get(`${form} ${name}`);
      if (outcome !== 'unknown') expect(names.includes(name), `${form} ${name}`).toBe(outcome !== 'ok');
    }
  expect(tags.map(({ added }) => added)).toEqual(remaining.element);
}

function outcomeOf(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => 'ok',
    (error: unknown) => (error as ClusterError).outcome,
  );
}

function actionsOf(room: Cluster<Card>) {
  return withActions(room, { version: 1, actions: { edit, deleteKey } });
}

const STEP = fc.record({
  user: fc.nat(2),
  kind: fc.oneof(
    {
      weight: 10,
      arbitrary: fc.constantFrom(
        'update',
        'update',
        'transaction',
        'action',
        'put',
        'transact',
        'type',
        'view',
      ),
    },
    { weight: 4, arbitrary: fc.constant('delete' as const) },
    { weight: 1, arbitrary: fc.constantFrom('stall', 'close') },
  ),
  deletion: fc.constantFrom(...(Object.keys(DELETIONS) as Deletion[])),
  place: fc.constantFrom(...PLACES),
  stallMs: fc.constantFrom(300, 3000, 12_000, 35_000),
  pauseMs: fc.constantFrom(0, 0, 20, 80, 400),
});

async function openUser(
  network: TestNetwork,
  invitation: string,
  schema: typeof OLD_ZOD | typeof OLD_VALIBOT,
  name: string,
) {
  const tab = network.openTab();
  const room = (await tab.openCluster({
    ...APP,
    invitation,
    schemas: { card: schema },
  })) as unknown as Cluster<Card>;
  await room.ready();
  const actions = actionsOf(room);
  const { Probe, last: field } = probe(() => useField('card', { path: `fields.${name}` }));
  createScreen()(h(ClusterProvider, { cluster: room, actions: () => actions }, h(Probe)));
  const views: PredictingView<Card>[] = [];
  return { tab, room, schema, name, field, views, typed: undefined as string | undefined };
}

test.each(SEEDS)('every edit is stored or reported, and changes nothing else (seed %i)', async (seed) => {
  const network = createTestNetwork({ seed, latencyMs: 40 });
  const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => {
    network.close();
    logged.mockRestore();
  });
  const keeper = await network.openTab().openCluster<Card>({ ...APP, keeper: true });
  await storeTargets(keeper);
  const everyone: Awaited<ReturnType<typeof openUser>>[] = [];
  for (const schema of [OLD_ZOD, OLD_VALIBOT, NEW])
    everyone.push(await openUser(network, keeper.invitation, schema, `user${everyone.length}`));
  const present = [...everyone];
  const hasStalls = seed % 2 === 0;
  const outcomes = new Map<Edit, Promise<string>>();
  const deletions = new Map<string, Promise<string>>();
  const background: Promise<unknown>[] = [];

  // oxlint-disable-next-line typescript/no-deprecated -- `sample` runs no plugins
  for (const [number, step] of fc.sample(STEP, { seed, numRuns: STEPS, unbiased: true }).entries()) {
    const { kind, place, deletion } = step;
    const user = present[step.user] ?? expect.unreachable();
    const { room, views } = user;
    const word = `${kind}${number}`;
    if (kind === 'type') {
      user.typed = word;
      flushSync(() => user.field().onChange(word));
    } else if (kind === 'view') {
      const options = { prefix: 'card', predict: true } as const;
      if (views.length === 0) views.push(room.live(options), actionsOf(room).live(options));
      else views.shift()?.close();
    } else if (kind === 'delete') {
      const form = deletion === 'property' || deletion === 'element' ? deletion : 'key';
      const name = targetOf(number);
      deletions.set(`${form} ${name}`, outcomeOf(DELETIONS[deletion](room, name)));
    } else if (kind === 'stall') {
      const fault = hasStalls ? await network.hold({ from: user.tab }) : null;
      if (fault !== null) background.push(network.sleep(step.stallMs).then(() => fault.heal()));
    } else if (kind === 'close') {
      background.push(room.close());
      const next = await openUser(network, keeper.invitation, user.schema, `user${everyone.length}`);
      present[step.user] = next;
      everyone.push(next);
    } else {
      // A tab of the old deploy may execute the action.
      const given: Edit = {
        place,
        word,
        property: user.schema === NEW && kind !== 'action' ? 'added' : 'old',
      };
      outcomes.set(given, outcomeOf(WRITES[kind](room, given)));
    }
    if (step.pauseMs > 0) await network.sleep(step.pauseMs);
  }
  await Promise.all([...background, ...outcomes.values(), ...deletions.values()]);
  await network.until(() => everyone.every(({ field }) => !field().pending));
  await Promise.all(present.map(({ room }) => room.ready()));
  await network.sleep(3000);

  const cards = (await keeper.entries()).map(({ value }) => value);
  const stored = cards.flatMap(editsIn);
  for (const [given, ended] of outcomes) {
    const outcome = await ended;
    const allowed = { ok: [[given]], failed: [[]], unknown: [[], [given]] }[outcome];
    expect(allowed, `${given.word} is ${outcome}`).toContainEqual(
      stored.filter(({ word }) => word === given.word),
    );
    if (!hasStalls) expect(outcome, given.word).toBe('ok');
  }
  await checkTargets(keeper, deletions);
  if (!hasStalls) for (const [target, outcome] of deletions) expect(await outcome, target).toBe('ok');
  for (const { name, typed, field } of everyone)
    if (!hasStalls || field().error === null) expect(cards[0]?.fields[name], name).toBe(typed);
  for (const { room, views } of present) {
    const entries = await room.entries();
    await network.sleep(500);
    for (const view of views) expect(view.getSnapshot()).toMatchObject({ pending: false, entries });
  }
});
