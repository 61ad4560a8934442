import { describe, expect, it } from 'vitest';
import { codeBlocksOf } from '../../../../scripts/testing/code-blocks.mjs';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { play } from '../../../support/play-block.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const [migration, saving, restoring] = await codeBlocksOf('docs/recipes.md');

describe('the manual’s recipes', () => {
  it(
    'migrate the data once, although two members load at the same time',
    inTabs(async (tabs) => {
      const [first, second, third] = await tabs.openThree();
      const set = (tx: ActionScope<string>, dish: string, name: string): void => tx.put(`dish/${dish}`, name);
      const old = withActions(first.cluster, { version: 1, actions: { set } });
      await old.run('set', 'Cake', '');
      await old.run('set', 'Salad', 'Ada');
      await Promise.all([
        play(migration, { room: second.cluster, withActions }),
        play(migration, { room: third.cluster, withActions }, `rules.run('bring', 'Cake', 'Bob', 8)`),
      ]);
      await expect(old.run('set', 'Soup', '')).rejects.toMatchObject({ code: 'outdated' });
      expect(await first.cluster.entries({ prefix: 'dish/' })).toMatchObject([
        { value: '{"name":"Bob","portions":8}' },
        { value: '{"name":"Ada","portions":4}' },
      ]);
    }),
  );

  it(
    'migrate the data although the page loads while the room cannot write',
    inTabs(async (tabs) => {
      const [voter, { cluster }] = await tabs.gather('ab');
      voter.tab.closeWithGoodbye();
      await tabs.until(() => !cluster.status.hasQuorum);
      await Promise.all([
        play(migration, { room: cluster, withActions }),
        tabs.sleep(60_000).then(() => tabs.open(tabs.openTab(voter.tab.browser))),
      ]);
      expect(await cluster.get('format')).toMatchObject({ value: '2' });
    }),
  );

  it(
    'move a room with its guests’ links to empty storage, without a fork',
    inTabs(async (tabs) => {
      const options = { app: 'potluck', signaling: '/signaling' };
      const cluster = await tabs.openTab().openCluster(options);
      await cluster.put('dish/Salad', 'Ada');
      const invitation = await cluster.invite({ read: ['dish/'] });
      const files: unknown[] = [];
      const anchor = { href: null, click: (): number => files.push(anchor.href) };
      const document = { createElement: () => anchor, querySelector: () => ({ files }) };
      await play(saving, { room: cluster, document, URL: { createObjectURL: (blob: Blob) => blob } });

      const tab = tabs.openTab();
      const room = await play<Cluster>(
        restoring,
        { document, createCluster: tab.createCluster.bind(tab) },
        'room',
      );
      const guest = await tabs.openTab().openGuest({ ...options, invitation });
      await tabs.sleep(10_000);
      expect(await guest.get('dish/Salad')).toMatchObject({ value: 'Ada' });
      expect(room.status.isForked).toBe(false);
    }),
  );
});
