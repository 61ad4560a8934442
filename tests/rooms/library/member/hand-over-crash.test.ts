import { expect, it } from 'vitest';
import { inTabs } from '../../../support/sim-tabs.ts';

it.each([2, 4, 5])(
  'a write survives a crash of the sole voter while it promotes other voters (seed %i)',
  (seed) =>
    inTabs(
      async (tabs) => {
        // With two browsers, A is the sole voter. A third browser makes it promote both others in one step.
        const [a, b] = await tabs.gather('ab');
        const { storage } = a.tab.browser;
        const disk = storage.diskOf(storage.members[0] ?? '');
        if (disk === undefined) throw new Error('the first tab has a disk');
        disk.slowMs = 100;
        void tabs.open();

        // A crashes as soon as a write succeeds that its own disk does not have yet.
        const acknowledged: string[] = [];
        const { page } = a.tab;
        const write = async (key: string): Promise<void> => {
          const { revision } = await a.cluster.put(key, 'v');
          if (!page.isAlive) return;
          acknowledged.push(key);
          if (revision > (disk.image.entries.at(-1)?.index ?? 0)) a.tab.crash();
        };
        for (let count = 0; count < 60 && page.isAlive; count += 1) {
          write(`k${count}`).catch(() => undefined);
          await tabs.sleep(25);
        }
        if (page.isAlive) a.tab.crash();
        disk.slowMs = 0;
        await tabs.sleep(1000);
        await tabs.open(a.tab);
        await tabs.sleep(8000);

        expect(acknowledged).not.toEqual([]);
        const lost: string[] = [];
        for (const key of acknowledged) if ((await b.cluster.get(key)) === null) lost.push(key);
        expect({ lost, fork: b.cluster.status.fork }).toEqual({ lost: [], fork: null });
      },
      { seed },
    )(),
);
