import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import { deleteCluster, type Cluster } from '../../../../../src/rooms/library/index.ts';
import { add, openWith } from '../../../../support/sim-actions.ts';
import { FORBIDDEN, visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const APP = { version: 1, actions: { add } };
const RIGHTS = { name: 'bidders', actions: ['add'] };

/** Runs the manual's code in the host's tab, and returns the new cluster. */
function playRecipe({ tab, cluster }: Pick<Awaited<ReturnType<typeof openWith>>, 'tab' | 'cluster'>) {
  const manual = readFileSync(new URL('../../../../../docs/security.md', import.meta.url), 'utf8');
  const [, recipe = ''] = /## If a link has leaked[^]*?```ts\s+import .*([^]*?)```/.exec(manual) ?? [];
  const scope = {
    room: cluster,
    createCluster: (options: object) => tab.createCluster({ ...options, app: 'test', codec: 'json' }),
    deleteCluster: (options: { invitation: string }) =>
      tab.inPage(() => deleteCluster({ ...options, app: 'test' })),
  };
  const play = compileFunction(`return (async () => { ${recipe} return next; })();`, Object.keys(scope));
  return Reflect.apply(play, null, Object.values(scope)) as Promise<Cluster<unknown>>;
}

describe('the manual’s recipe for a leaked link', () => {
  it.each(['leads', 'follows'])('invalidates the old links without losing an action if the host %s', (role) =>
    inTabs(async (tabs) => {
      const both = [await openWith(tabs, APP), await openWith(tabs, APP)] as const;
      const [host, cohost] = role === 'leads' ? both : [both[1], both[0]];
      await both[1].cluster.ready();
      const links = [await host.cluster.invite(RIGHTS), await cohost.cluster.invite({})] as const;
      const { guest, run } = await visitWith(tabs, links[0], APP);
      let acknowledged = 0;
      const bid = async (): Promise<void> => {
        while (acknowledged < 200) acknowledged = await run('add', 'n');
      };
      const bidding = bid().catch((error: unknown) => error);
      await tabs.until(() => acknowledged > 2);

      const next = await playRecipe(host);
      expect(await bidding).toMatchObject({ code: 'forbidden' });
      expect((await next.get('n'))?.value).toBeGreaterThanOrEqual(acknowledged);
      expect(guest.status.code).toBe('revoked');

      // The co-host's page invites by name whenever it loads.
      cohost.tab.closeWithGoodbye();
      const { cluster: old } = await openWith(tabs, APP, cohost.tab);
      expect(await old.invite(RIGHTS)).not.toBe(links[0]);
      for (const link of links)
        await expect((await visit(tabs, link)).guest.ready()).rejects.toMatchObject(FORBIDDEN);

      withActions(next, APP);
      const invited = await visitWith(tabs, await next.invite(RIGHTS), APP);
      expect(await invited.run('add', 'new')).toBe(1);
      expect(await old.get('new')).toBeNull();
    })(),
  );
});
