import { beforeAll, expect, it, vi } from 'vitest';
import { installGlobals } from '../../../sim/page/globals.ts';
import { LabTab } from '../../../sim/page/lab-tab.ts';
import { Lab } from '../../../sim/page/lab.ts';

beforeAll(async () => {
  for (const level of ['info', 'warn'] as const) vi.spyOn(console, level).mockImplementation(() => undefined);
  await installGlobals();
});

it('a tab joins its cluster if a crash has brought back its request to create it', () =>
  Lab.run(1, async (lab) => {
    const creator = await lab.open();
    await creator.use(({ api }) => api.raft.put('colour', 'red'));
    const { hash } = new URL(creator.use(({ api }) => api.link()));
    const secret = hash.slice('#c='.length);
    vi.stubGlobal('sessionStorage', { getItem: () => secret, removeItem: () => undefined });

    const restored = new LabTab(lab, lab.browser);
    await restored.load(hash);
    await restored.use(({ api }) => api.ready());
    expect(await restored.use(({ api }) => api.raft.get('colour'))).toEqual({ outcome: 'ok', value: 'red' });
  }));
