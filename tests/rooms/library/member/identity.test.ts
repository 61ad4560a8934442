import { expect, it } from 'vitest';
import { Identity } from '../../../../src/rooms/library/member/identity.ts';
import type { PageMesh } from '../../../../src/tab/supervisor/platform.ts';
import { Topics } from '../../../../src/tab/supervisor/topics.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

// Simulated tabs greet as they connect. Real ones greet later, and a third page may name their member before that.
it('a browser without the cluster time requests it as soon as a peer’s greeting arrives', () => {
  let hasGreeted = false;
  const asked: string[] = [];
  const mesh = {
    knownPeers: () => [{ page: 'other', memberId: 'member', isLocal: false }],
    hasGreeted: () => hasGreeted,
    send: (page: string) => hasGreeted && asked.push(page) > 0,
  } as unknown as PageMesh;
  const listeners = new Set<() => void>();
  const platform = {
    clock: { now: () => 0, deviceNow: () => 0, after: () => () => undefined },
    browserStorage: { getItem: () => null, setItem: () => undefined, removeItem: () => undefined },
    claimSelfId: () => Promise.resolve('id'),
  };
  new Identity(
    {
      topics: new Topics(
        () => mesh,
        () => undefined,
      ),
      listeners,
      setup: { platform },
      supervisor: { keys: { clusterId: 'cluster' }, run: { mesh, status: null, peers: () => [] } },
    } as unknown as ConstructorParameters<typeof Identity>[0],
    'id',
  );

  for (hasGreeted of [false, true, true]) for (const listener of listeners) listener();
  expect(asked).toEqual(['other']);
});

it(
  'a browser keeps its id if a crash brings back an earlier one in localStorage',
  inTabs(async (tabs) => {
    const [{ tab, cluster }] = await tabs.gather('a');
    const { localStorage } = tab.browser;
    const key = [...localStorage.keys()].find((each) => each.endsWith('/self')) ?? expect.unreachable();
    tab.crash();
    localStorage.set(key, 'former user');
    expect((await tabs.open(tab)).cluster.self.id).toBe(cluster.self.id);
    expect(localStorage.get(key)).toBe(cluster.self.id);
  }),
);
