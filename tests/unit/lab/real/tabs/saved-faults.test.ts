import { expect, it } from 'vitest';
import { RULE_PREFIX } from '../../../../../src/harness/engine/catalog.ts';
import type { FaultRule } from '../../../../../src/lab/model/api.ts';
import { FaultGossip, SavedFaults } from '../../../../../src/lab/real/tabs/fault-gossip.ts';

const PAGE = 'p'.repeat(16);
const drop = (id: string): FaultRule => ({ id, kind: 'drop' });

/** Returns a function that loads the tab's page. */
function tab(stored: string | null = null) {
  const storage = { getItem: () => stored, setItem: (_key: string, text: string) => void (stored = text) };
  const ignore = (): void => undefined;
  return (configured: FaultRule[] = [], clusterId = 'one') =>
    new FaultGossip(configured, {
      self: PAGE,
      saved: new SavedFaults(storage, clusterId),
      connectedPages: () => [],
      allPages: () => [],
      send: ignore,
      confirm: ignore,
      apply: () => Promise.resolve(),
      onUnconfirmed: ignore,
    });
}

it('a reload keeps the user’s rules, but not those from a test, a lesson or an old configuration', async () => {
  const load = tab();
  await load([drop('configured')]).set(['own', `${RULE_PREFIX}a`, 'lesson:a', 'a:transient'].map(drop));
  expect(load().rules()).toEqual([drop('own')]);
  expect(load([], 'another cluster').rules()).toEqual([]);
});

it('a received rule survives a reload, and an outdated tab cannot revive it once it is healed', async () => {
  const load = tab();
  const entries = [{ id: 'cut', version: 1, author: PAGE, rule: drop('cut') }];
  await load().receive(PAGE, entries, 1);
  expect(await load().clear()).toEqual(['cut']);
  const reloaded = load();
  await reloaded.receive(PAGE, entries, 2);
  expect(reloaded.rules()).toEqual([]);
});

it.each(['{', '{"clusterId":"one","entries":[{"id":"cut"}]}'])(
  'a tab ignores the corrupt record %s',
  (text) => {
    expect(tab(text)().rules()).toEqual([]);
  },
);
