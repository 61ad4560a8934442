import { transformSync } from 'esbuild';
import { expect, it } from 'vitest';
import { codeBlocksOf } from '../../../../scripts/testing/code-blocks.mjs';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { play } from '../../../support/play-block.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';
import { inSlowRoom, MOBILE, noise } from '../../../support/slow-room.ts';

const blocks = [
  ...(await codeBlocksOf('docs/library-reference.md')),
  ...(await codeBlocksOf('docs/recipes.md')),
];

function exampleOf(section: string): { code: string } {
  const code = blocks.find(({ heading }) => heading === section)?.code ?? '';
  return transformSync(code.replace(/^import .*/gm, ''), { loader: 'ts' });
}

it(
  'the bandwidth example imports 550 KB over slow uplinks',
  inSlowRoom({ ...MOBILE, path: 'direct' }, async (room) => {
    const [leader, follower] = room.members;
    const rows = Array.from({ length: 550 }, (_, at) => ({ id: `${at}`, text: noise(`${at}`, 1000) }));
    await room.slowDown();
    await room.expectCalm(() =>
      play(exampleOf('Bandwidth'), { room: follower.cluster, rows }, 'importRows(rows)'),
    );
    expect(await leader.cluster.entries({ prefix: 'row/' })).toHaveLength(rows.length);
  }),
);

/** Returns a function that runs the watch example in one tab's session, and resolves with its first output. */
function watchExample(tabs: SimTabs): (room: Cluster) => Promise<string[]> {
  const saved = new Map<string, string>();
  const sessionStorage = {
    getItem: (key: string) => saved.get(key) ?? null,
    setItem: saved.set.bind(saved),
  };
  return async (room) => {
    const lines: string[] = [];
    const log = (label: string, changes: { key: string }[]) =>
      lines.push(`${label} ${changes.map(({ key }) => key).join()}`);
    const watching = play(exampleOf('Resume a watch'), { room, sessionStorage, console: { log } });
    await tabs.until(() => lines.length > 0);
    await room.close();
    await watching;
    return lines;
  };
}

it(
  'the watch example resumes with the changes that were made while its room was closed',
  inTabs(async (tabs) => {
    const [writer, reader] = await tabs.openThree();
    const visit = watchExample(tabs);

    await writer.cluster.put('order/1', 'tea');
    expect(await visit(reader.cluster)).toEqual(['All orders: order/1']);

    await writer.cluster.transact({ then: [{ put: 'order/2', value: 'cake' }, { delete: 'order/1' }] });
    const reopened = await tabs.open(reader.tab);
    expect(await visit(reopened.cluster)).toEqual(['Changed orders: order/2,order/1']);
  }),
);

it(
  'the watch example starts with all orders when its tab opens another room',
  inTabs(async (tabs) => {
    const visit = watchExample(tabs);
    const first = await tabs.openTab().openCluster({ app: 'shop' });
    await first.put('order/1', 'tea');
    await visit(first);

    const second = await tabs.openTab().openCluster({ app: 'shop' });
    const keys = ['order/a', 'order/b', 'order/c'];
    for (const key of keys) await second.put(key, 'cake');
    expect(await visit(second)).toEqual([`All orders: ${keys.join()}`]);
  }),
);
