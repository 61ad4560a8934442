import { expect, onTestFinished, test } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { toJson } from '../../../../src/tab/api/to-json.ts';
import { createTestNetwork } from '../../../../src/rooms/test-kits/index.ts';

const OPTIONS = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
const TOO_DEEP = 'it is nested deeper than 4000 objects or 2000 arrays';
const REFUSED = { code: 'invalid', outcome: 'failed', message: expect.stringContaining(TOO_DEEP) as string };

/** The text of a value with arrays inside objects. The tests compare texts, because `toEqual` would overflow the stack. */
function textOf(objects: number, arrays: number): string {
  return `${'{"a":'.repeat(objects)}${'['.repeat(arrays)}null${']'.repeat(arrays)}${'}'.repeat(objects)}`;
}

const nested = (objects: number, arrays: number): object => JSON.parse(textOf(objects, arrays)) as object;

function depthOf(value: unknown): number {
  let depth = 0;
  for (
    let inner = value;
    typeof inner === 'object' && inner !== null;
    [inner] = Object.values(inner) as unknown[]
  )
    depth += 1;
  return depth;
}

const RULES = {
  version: 1,
  actions: {
    measure: (_tx: unknown, value: object) => depthOf(value),
    make: (_tx: unknown, objects: number, arrays: number) => nested(objects, arrays),
  },
};

async function openRoom() {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const [{ cluster }] = await network.openTabs(1, OPTIONS);
  const invitation = await cluster.invite({ read: ['deep'], actions: ['measure', 'make'] });
  const guest = await network.openTab().openGuest({ ...OPTIONS, invitation });
  await network.ready();
  return { network, cluster, guest };
}

const DEEPEST = [
  [4000, 0],
  [0, 2000],
  [2000, 1000],
] as const;

test.each(DEEPEST)('a value can nest %i objects and %i arrays, but no deeper', (objects, arrays) => {
  expect(toJson(nested(objects, arrays))).toBe(textOf(objects, arrays));
  expect(() => toJson(nested(objects + 1, arrays))).toThrow(new TypeError(TOO_DEEP));
});

test('sibling values do not add to the nesting depth', () => {
  expect(() => toJson([nested(3000, 0), nested(3000, 0), nested(0, 1500)])).not.toThrow();
});

test.each(DEEPEST)(
  'members and guests support nesting %i objects and %i arrays, but no deeper',
  async (objects, arrays) => {
    const { cluster, guest } = await openRoom();
    const depth = objects + arrays;
    await cluster.put('deep', nested(objects, arrays));
    await expect(cluster.put('deep', nested(objects + 1, arrays))).rejects.toMatchObject(REFUSED);
    const member = withActions(cluster, RULES);
    await expect(member.run('make', objects + 1, arrays)).rejects.toMatchObject(REFUSED);
    for (const { run } of [member, withActions(guest, RULES)]) {
      expect(depthOf(await run('make', objects, arrays))).toBe(depth);
      // The list of the arguments is an array.
      const shorter = arrays > 0 ? nested(objects, arrays - 1) : nested(objects - 2, 0);
      expect(await run('measure', shorter)).toBe(depthOf(shorter));
      await expect(run('measure', nested(objects, arrays))).rejects.toMatchObject(REFUSED);
    }
    expect(depthOf((await guest.get('deep'))?.value)).toBe(depth);
  },
);

test('a channel rejects a value over the nesting limit with a descriptive error', async () => {
  const { cluster } = await openRoom();
  expect(cluster.channel('deep').send(nested(0, 2000))).toBe(true);
  expect(() => cluster.channel('deep').send(nested(0, 2001))).toThrow(TOO_DEEP);
});

test('a stored value over the nesting limit can still be read', async () => {
  const { network, cluster, guest } = await openRoom();
  const { invitation } = cluster;
  const texts = await network.openTab().openCluster({ app: 'test', signaling: '/signaling', invitation });
  await texts.put('deep', textOf(0, 2400));
  for (const reader of [cluster, guest]) expect(depthOf((await reader.get('deep'))?.value)).toBe(2400);
  const view = cluster.live({ prefix: 'deep' });
  onTestFinished(view.subscribe(() => undefined));
  await network.until(() => view.getSnapshot().loaded);
  expect(depthOf(view.getSnapshot().entries[0]?.value)).toBe(2400);
});
