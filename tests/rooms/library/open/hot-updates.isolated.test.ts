import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const reload = vi.fn();
/** Sets the count that the Vite plugin maintains. */
const setHotUpdates = (count: number) => vi.stubGlobal(Symbol.for('tabraft/hot-updates'), count);

beforeEach(() => {
  vi.stubGlobal('location', { hash: '', reload });
  setHotUpdates(0);
});
afterEach(() => vi.unstubAllGlobals());

async function outcomeOf(tabs: SimTabs, opening: Promise<unknown>): Promise<string> {
  const events: string[] = [];
  reload.mockImplementation(() => events.push('reloaded'));
  void opening.then(() => events.push('opened'));
  await tabs.sleep(2000);
  return events.join();
}

// All simulated tabs share the page's list of open rooms, so each test has its own app.

it(
  'the page reloads only if it opens a room that is still open from before a hot update',
  inTabs(async (tabs) => {
    const app = 'members';
    const tab = tabs.openTab();
    const room = await tab.openCluster({ app });
    const { invitation } = room;
    const second = await tab.openCluster({ app, invitation });
    await second.close();
    setHotUpdates(1);
    expect(await outcomeOf(tabs, tab.openCluster({ app }))).toBe('reloaded');
    expect(await outcomeOf(tabs, tab.openCluster({ app, invitation }))).toBe('reloaded');
    expect(await outcomeOf(tabs, tab.openCluster({ app: 'other' }))).toBe('opened');
    expect(await outcomeOf(tabs, tab.createCluster({ app }))).toBe('opened');
    await room.close();
    expect(await outcomeOf(tabs, tab.openCluster({ app, invitation }))).toBe('opened');
  }),
);

it(
  'a guest’s page reloads only for the link that it has open',
  inTabs(async (tabs) => {
    const app = 'guests';
    const tab = tabs.openTab();
    const room = await tab.openCluster({ app });
    const invitation = await room.invite({});
    const otherLink = await room.invite({});
    await tab.openGuest({ app, invitation });
    setHotUpdates(1);
    expect(await outcomeOf(tabs, tab.openGuest({ app, invitation }))).toBe('reloaded');
    expect(await outcomeOf(tabs, tab.openGuest({ app, invitation: otherLink }))).toBe('opened');
  }),
);
