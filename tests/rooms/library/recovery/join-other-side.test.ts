import { expect, test } from 'vitest';
import { OTHER_SIDE_GONE } from '../../../../src/rooms/library/recovery/change-copy.ts';
import {
  dropsWritesOf,
  joinOtherSide,
  NO_LINK,
} from '../../../../src/rooms/library/recovery/join-other-side.ts';
import { BASE, NEXT, TWIN } from '../successors/support.ts';
import { fakeTab, sideOf, type Arrange } from './support.ts';

test('writes are dropped only on explicit request', () => {
  const event = { preventDefault: () => undefined, dropWrites: true };
  for (const options of [undefined, {}, { dropWrites: false }, event])
    expect(dropsWritesOf(options)).toBe(false);
  expect(dropsWritesOf({ dropWrites: true })).toBe(true);
});

test.each([{ dropWrite: true }, { dropWrites: 'false' }])('the options %j are rejected', (options) => {
  expect(() => dropsWritesOf(options as never)).toThrow('dropWrite');
});

const CONFLICTS: [string, Arrange][] = [
  ['an outdated', ({ run }) => (run.isOutdated = true)],
  ['a conflicting', ({ run }) => (run.replica.sourcePage = 'page')],
];

test.each(CONFLICTS)('replacing %s replica takes precedence over a successor', async (_, arrange) => {
  const tab = fakeTab();
  tab.run.destination = { secret: NEXT, base: BASE };
  arrange(tab);
  await tab.clock.finish(joinOtherSide(tab.deps, true));
  expect(tab.steps.at(-1)).toBe('renew');
});

test.each(CONFLICTS)(
  'after a peer’s report, a tab waits until it finds that it has %s replica',
  async (_, arrange) => {
    const tab = fakeTab();
    tab.forks.otherSide = sideOf('copied-browser');
    tab.clock.after(100, () => arrange(tab));
    await tab.clock.finish(joinOtherSide(tab.deps, true));
    expect(tab.steps.at(-1)).toBe('renew');
    expect(tab.clock.now()).toBe(100);
  },
);

test.each([true, false])('the wait fails as soon as the node stops (outdated: %s)', async (isOutdated) => {
  const { clock, run, deps, forks } = fakeTab();
  forks.otherSide = sideOf('copied-browser');
  clock.after(100, () => Object.assign(run, { isRunning: false, isOutdated }));
  await expect(clock.finish(joinOtherSide(deps, true))).rejects.toMatchObject({ code: 'invalid' });
  expect(clock.now()).toBe(100);
});

test.each([
  ['prefers its destination to the recorded fork', { secret: NEXT, base: BASE }, NEXT],
  ['without a destination joins the recorded fork', null, TWIN],
])('a tab %s', async (_, destination, secret) => {
  const { clock, run, deps, lineage, supervisor } = fakeTab();
  lineage.setTwin(TWIN);
  lineage.reportFork('started-anew');
  run.destination = destination;
  await clock.finish(joinOtherSide(deps, false));
  expect(supervisor.keys.secret).toBe(secret);
});

test.each<[string, Arrange, string]>([
  ['is no longer reported', ({ lineage }) => lineage.setTwin(TWIN), 'nothing to join'],
  ['is a restored backup', ({ forks }) => (forks.otherSide = sideOf('restored-backup')), NO_LINK],
  ['is a closed copy', ({ lineage }) => lineage.reportFork('copied-browser'), OTHER_SIDE_GONE],
])('joining fails at once if the other side %s', async (_, arrange, message) => {
  const tab = fakeTab();
  arrange(tab);
  await expect(tab.clock.finish(joinOtherSide(tab.deps, true))).rejects.toThrow(message);
  expect(tab.clock.now()).toBe(0);
});
