import { expect, test, vi } from 'vitest';
import { runTask } from '../../../../src/rooms/keeper/commands/room-tasks.ts';
import { roomIdOf } from '../../../../src/rooms/keeper/links.ts';
import { Siblings } from '../../../../src/rooms/library/worker/voters/siblings.ts';
import { corrupt } from '../../../../src/node/storage/errors.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { StorageSteps } from '../../../support/interrupted/storage-steps.ts';
import { MemoryFiles } from '../../../support/keeper/memory-files.ts';
import { LINKS_FILE, SimKeeper } from '../../../support/keeper/sim-keeper.ts';
import { simulate } from '../../../support/keeper/world.ts';
import type { OpenTab, SimTabs } from '../../../support/sim-tabs.ts';

vi.mock(
  'node:fs/promises',
  async () => (await import('../../../support/keeper/memory-files.ts')).FS_PROMISES,
);

interface DamagedKeeper {
  readonly peers: readonly [OpenTab, ...OpenTab[]];
  readonly browser: SimBrowser;
  readonly process: SimKeeper;
  readonly release: () => Promise<unknown>;
}

/** A keeper gets a vote, crashes, and starts again with a corrupt replica. `letters` are as in `SimTabs.gather`. */
async function damageKeeper(tabs: SimTabs, letters: 'a' | 'KLa'): Promise<DamagedKeeper> {
  const peers = await tabs.gather(letters);
  const { invitation } = peers[0].cluster;
  await peers[0].cluster.put('seat', 'taken');
  MemoryFiles.mounted = new MemoryFiles(new Map([[LINKS_FILE, `https://app.test/${invitation}\n`]]));
  const { browser } = tabs.openTab();
  const steps = new StorageSteps(browser);
  const first = new SimKeeper(tabs, browser, 1);
  await first.serve();
  await tabs.sleep(5000);
  first.crash();
  for (const member of browser.storage.members) steps.damaged.set(member, corrupt('a checksum is wrong'));
  const process = new SimKeeper(tabs, browser, 1);
  const room = roomIdOf(invitation.slice('#c='.length));
  return { peers, browser, process, release: () => runTask(process.keeper, { kind: 'release', room }) };
}

test.each(['running', 'stopped'])('a %s keeper releases a room despite a corrupt replica', (state) =>
  simulate(1, async (tabs) => {
    const { peers, browser, process, release } = await damageKeeper(tabs, 'KLa');
    if (state === 'running') await process.serve();
    await tabs.sleep(5000);
    await expect(release()).resolves.toMatchObject({ state: 'released' });
    expect(browser.storage.members).toEqual([]);

    // The corrupt member must not keep the other keepers from handing over their votes too.
    for (const { cluster } of peers.slice(0, 2)) await cluster.leave();
    const member = peers[2]?.cluster;
    await member?.put('after', '1');
    expect(await member?.get('seat')).toMatchObject({ value: 'taken' });
  }),
);

test('releasing a room keeps a corrupt replica that is the room’s only voter', () =>
  simulate(1, async (tabs) => {
    const { browser, release } = await damageKeeper(tabs, 'a');
    const damaged = browser.storage.members;
    await expect(release()).rejects.toThrow('was not released');
    expect(browser.storage.members).toEqual(expect.arrayContaining(damaged));
  }));

test('releasing a room keeps a skipped replica that has writes missing from the room', () =>
  simulate(1, async (tabs) => {
    const { browser, process, release } = await damageKeeper(tabs, 'KLa');
    const damaged = browser.storage.members;
    await process.serve();
    const parted = vi.spyOn(Siblings.prototype, 'parted', 'get').mockReturnValue({ forkedSiblings: damaged });
    await expect(release().finally(() => parted.mockRestore())).rejects.toThrow('was not released');
    expect(browser.storage.members).toEqual(expect.arrayContaining(damaged));
  }));
