import type { Cluster } from '../../../src/rooms/library/index.ts';
import type { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';
import { SimTabs } from '../sim-tabs.ts';
import { expectAllOrError, readKeys } from './local-data.ts';
import { APP, type Scene } from './scene.ts';
import { deleteEachRoom, expectSignedOut, repeatKeptDeletions, signOut } from './sign-out.ts';
import { StorageSteps } from './storage-steps.ts';

/** After a reload, an app passes no link, or the one with which the tab was opened. A new tab has only that link. */
const WAYS = ['its remembered room', 'its link', 'its link in a new tab'] as const;
type Way = (typeof WAYS)[number];

interface Reloaded {
  readonly tab: SimTab;
  /** The tab's counterpart in the copied browser. */
  readonly copy: SimTab;
  readonly room: Cluster;
}

const DAMAGE_REPORT = /cannot read its stored copy|It is kept/;
/** Long enough for a tab that is alone to start its stand-ins, and to stop searching for other browsers. */
const SETTLING_MS = 8000;

/**
 * Reloads the browser's tabs in each way, and then signs out. Each way starts from a copy of the browser as the fault has
 * left it, and has no other browser to fetch data from.
 */
export async function expectSoundReloads(scene: Scene): Promise<void> {
  for (const way of WAYS) {
    // Another seed, so that new ids differ from the stored ones.
    const tabs = new SimTabs({ seed: 2 });
    try {
      await tabs.time.run(reloadCopy(scene, tabs, way));
    } catch (cause) {
      throw new Error(`After reopening each tab by ${way}: ${(cause as Error).message}`, { cause });
    }
  }
}

async function reloadCopy(scene: Scene, tabs: SimTabs, way: Way): Promise<void> {
  const isNewTab = way === 'its link in a new tab';
  const first = tabs.openTab();
  new StorageSteps(first.browser).copy(scene.steps);
  const reloaded: Reloaded[] = [];
  for (const tab of scene.ownTabs) {
    const copy = tab === scene.tab ? first : tabs.openTab(first.browser);
    if (!isNewTab) for (const [key, value] of tab.sessionStorage) copy.sessionStorage.set(key, value);
    const invitation = way === 'its remembered room' ? '' : (scene.visits.get(tab)?.link ?? '');
    reloaded.push({ tab, copy, room: await copy.openCluster({ ...APP, invitation }).catch(failToOpen) });
  }
  const listed = (await first.listClusters(APP)).map(({ invitation }) => invitation);
  if (!isNewTab) for (const { tab, room } of reloaded) expectPromisedRoom(scene, tab, room, way, listed);
  for (const waitMs of isNewTab ? [0, SETTLING_MS] : [0]) {
    await tabs.sleep(waitMs);
    for (const { tab, room } of reloaded) await expectAllOrError(tabs, room, scene.keysDue(tab, room));
  }
  if (isNewTab) await expectDamageKept(scene, reloaded);
  if (way === 'its link') {
    await deleteEachRoom(first, reloaded[0]?.room);
    await repeatKeptDeletions(first, scene.browser);
  } else await signOut(first);
  await tabs.sleep(1000);
  expectSignedOut(first.browser, [...scene.links, ...listed]);
}

function failToOpen(cause: Error): never {
  throw new Error(`The room does not open: ${cause.message}`, { cause });
}

/** No other browser has replaced the damaged replicas, so they must remain. If no tab shows the data, one must say why. */
async function expectDamageKept(scene: Scene, reloaded: readonly Reloaded[]): Promise<void> {
  const damaged = scene.browser.storage.members.filter((member) => scene.steps.damaged.has(member));
  if (damaged.length === 0) return;
  for (const { copy } of reloaded)
    if (damaged.some((member) => copy.browser.storage.diskOf(member) === undefined))
      throw new Error('A damaged replica was deleted.');
  for (const { tab, room } of reloaded)
    if (scene.keysDue(tab, room).length === 0 || (await readKeys(room)) !== null) return;
  const texts = reloaded.flatMap(({ copy, room }) => [room.status.message ?? '', ...copy.notices]);
  if (!texts.some((text) => DAMAGE_REPORT.test(text)))
    throw new Error(`No tab reports the damaged replica: ${texts.join(' | ')}`);
}

function expectPromisedRoom(scene: Scene, tab: SimTab, room: Cluster, way: Way, listed: string[]): void {
  const visit = scene.visits.get(tab);
  // A browser remembers a room once it has met a member.
  if (visit === undefined || (way === 'its remembered room' && !visit.hasJoined)) return;
  if (room.invitation === visit.promised) return;
  // A call that has not settled may have moved the tab. Another tab's move replaces the room in the whole browser.
  const isReplaced = tab !== scene.tab && !listed.includes(visit.promised);
  if ((visit.isUnsettled || isReplaced) && listed.includes(room.invitation)) return;
  throw new Error('The tab is not in the room that its last resolved call promised.');
}
