import { join } from 'node:path';
import { gather } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { test, type People, type PersonTab } from '../support/people.ts';
import { buildReleaseLibrary, hasReleases } from '../support/release-builds.ts';

// People close their browsers, and only some of them return.

const OLD = { library: '/0.2.0/index.js' };
type Release = Partial<typeof OLD>;

const invitationOf = ({ page }: PersonTab) => page.evaluate(() => appCluster.invitation);

const keysOf = ({ page }: PersonTab, consistency: 'linearizable' | 'local', timeoutMs = 60_000) =>
  page.evaluate(async (options) => (await appCluster.entries({}, options)).map(({ key }) => key), {
    consistency,
    timeoutMs,
  });

const hasStoredCommitIndex = ({ page }: PersonTab) =>
  page.evaluate(async () => {
    const resultOf = <T>(request: IDBRequest<T>) =>
      new Promise<T>((resolve, reject) => {
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(new Error(request.error?.message));
      });
    const { node } = await appCluster.diagnose();
    const member = (await indexedDB.databases()).find(({ name }) => name?.startsWith('tabraft/'));
    const database = await resultOf(indexedDB.open(member?.name ?? ''));
    const records = await resultOf(database.transaction('state').objectStore('state').getAll());
    database.close();
    return (records as { commitIndex?: number }[]).some(
      ({ commitIndex }) => node !== null && commitIndex === node.lastIndex,
    );
  });

interface Evening {
  readonly invitation: string;
  /** The `sessionStorage` of Cleo's first tab. */
  readonly session: readonly (readonly [string, string])[];
}

/**
 * Cleo closes a window with two tabs. The leader gives the vote of the first tab, C, to the second one, D, which closes before
 * it hears of that. Ada and Bob write, and quit.
 */
async function spendEvening({ ada, bob, cleo }: People, release: Release): Promise<Evening> {
  const pages = await Promise.all([ada.newPage(), bob.newPage(), cleo.newPage()]);
  const [adas, bobs, first] = await gather(pages, release);
  const invitation = await invitationOf(adas);
  const second = await cleo.newTab();
  await second.open({ ...release, invitation });
  await second.until({ phase: 'ready', name: 'D', role: 'learner' });
  await second.put('before');
  const session = await first.page.evaluate(() => Object.entries<string>(sessionStorage));

  // In life, the tabs close some milliseconds apart, and the news is still on its way. A test cannot hit that gap each time.
  // So the second tab loses each configuration, which names all members, and stays until the leader has acted.
  await second.page.evaluate(() => {
    globalThis.lostIfItNames = appCluster.status.members.map(({ id }) => id);
  });
  await first.page.close();
  await adas.untilVoters('ABD');
  expect(await second.voters()).toBe('ABC');
  await cleo.quit();

  await bobs.put('evening');
  await adas.put('evening');
  expect(await adas.voters()).toBe('ABD');
  await Promise.all([ada.quit(), bob.quit()]);
  return { invitation, session };
}

/** Cleo and Ada open one tab each. Only Ada's log says that Cleo's other member votes. */
async function meetInTheMorning({ ada, cleo }: People, { invitation, session }: Evening, release: Release) {
  const [adas, cleos] = await Promise.all([ada.newTab(), cleo.newTab()]);
  // A new tab would take either of Cleo's members. A restored one takes its own.
  await cleos.page.evaluate((items) => items.forEach((item) => sessionStorage.setItem(...item)), session);
  await cleos.open({ ...release, invitation });
  await cleos.until({ phase: 'no-quorum', name: 'C' });
  expect(await cleos.voters()).toBe('ABC');
  await adas.open({ ...release, invitation });
  await adas.untilVoters('ABD');
  return [adas, cleos] as const;
}

async function expectBothToWrite(adas: PersonTab, cleos: PersonTab): Promise<void> {
  await Promise.all([adas.put('from Ada'), cleos.put('from Cleo')]);
  for (const tab of [adas, cleos])
    expect(await keysOf(tab, 'linearizable')).toEqual(['before', 'evening', 'from Ada', 'from Cleo']);
}

test('two of three browsers can write the next day, after one has closed a window with two tabs', async ({
  people,
}) => {
  const evening = await spendEvening(people, {});
  await expectBothToWrite(...(await meetInTheMorning(people, evening, {})));
});

test('a tab that reopens alone shows its own last write, and lists the members that must return', async ({
  people: { ada, bob },
}) => {
  const [, evening] = await gather([await ada.newPage(), await bob.newPage()]);
  const invitation = await invitationOf(evening);
  await evening.put('last');
  // A tab keeps what it has shown only after an idle second. A busy machine may need longer.
  await expect.poll(() => hasStoredCommitIndex(evening)).toBe(true);
  await Promise.all([ada.quit(), bob.quit()]);

  const morning = await bob.newTab();
  await morning.open({ invitation });
  await morning.until({
    phase: 'no-quorum',
    outage: { cause: 'others-left', missing: ['A'], needed: 1 },
    message: 'Tab A has left. Ask its user to return to the app. Nothing can be changed until it is back.',
  });
  expect(await keysOf(morning, 'local')).toEqual(['before', 'last']);
  const view = await morning.page.evaluateHandle(() => appCluster.live({ key: 'last' }));
  await expect
    .poll(() => view.evaluate(({ getSnapshot }) => getSnapshot().entries))
    .toMatchObject([{ key: 'last', value: 'yes' }]);
  expect(
    await morning.page.evaluate(async () => (await appCluster.export({ consistency: 'local' })).text()),
  ).toContain('"last"');
});

test('both sides of a fork report it until the host has joined the successor room', async ({ people }) => {
  const [host, guest] = await gather([await people.ada.newPage(), await people.bob.newPage()]);
  const invitation = await invitationOf(host);
  // The host commits alone. A write that had not reached the guest would keep her from joining him.
  await guest.put('before');
  await host.page.close();
  await guest.until({ outage: { cause: 'others-left', missing: ['A'], needed: 1 } });
  await guest.call('startAnew');
  await guest.put('anew');

  const returned = await people.ada.newTab();
  await returned.open({ invitation });
  const message = expect.stringContaining('there are now two') as unknown as string;
  for (const tab of [returned, guest]) await tab.until({ phase: 'ready', isForked: true, message });

  await returned.call('startAnew');
  expect(await invitationOf(returned)).toBe(await invitationOf(guest));
  for (const tab of [returned, guest]) await tab.until({ phase: 'ready', isForked: false, message: null });
  await returned.put('joined');
  expect(await keysOf(guest, 'linearizable')).toEqual(['anew', 'before', 'joined']);
});

test.describe('with release 0.2.0', () => {
  test.beforeAll(async ({ site }) => {
    test.skip(!hasReleases(), 'this copy of the repository has no history');
    await buildReleaseLibrary('0.2.0', join(site.folder, '0.2.0'));
  });

  /** Three tabs of 0.2.0 vote. Cleo's and Ada's close, and Bob's founds a successor. Returns the old invitation. */
  async function letBobStartAnew({ ada, bob, cleo }: People) {
    const pages = await Promise.all([ada.newPage(), bob.newPage(), cleo.newPage()]);
    const [adas, founder, cleos] = await gather(pages, OLD);
    const invitation = await invitationOf(adas);
    await cleos.put('before');
    await cleos.page.close();
    await founder.put('without Cleo');
    await ada.quit();
    await founder.until({ outage: { cause: 'others-left', missing: ['A', 'C'], needed: 1 } });
    await founder.call('startAnew');
    await founder.put('anew');
    return { founder, invitation };
  }

  test('a room that 0.2.0 left stuck accepts writes once its tabs load this release', async ({ people }) => {
    const evening = await spendEvening(people, OLD);
    const [adas, cleos] = await meetInTheMorning(people, evening, OLD);
    await expect
      .poll(async () => (await adas.status()).members.find(({ name }) => name === 'C')?.reachable)
      .toBe(true);
    await expect(keysOf(adas, 'linearizable', 8000)).rejects.toThrow(/leader/);

    const { invitation } = evening;
    await Promise.all([adas.page.reload(), cleos.page.reload()]);
    await Promise.all([adas.open({ invitation }), cleos.open({ invitation })]);
    await expectBothToWrite(adas, cleos);
  });

  test('a browser stranded by the old startAnew() recovers its replica, and creates a cluster from it', async ({
    people,
  }) => {
    const { founder, invitation } = await letBobStartAnew(people);
    const successor = await invitationOf(founder);
    const stranded = await people.cleo.newTab();
    await stranded.open({ ...OLD, invitation });
    await stranded.until({ hasSuccessor: true });
    await people.bob.quit();
    await stranded.call('startAnew');
    await stranded.page.reload();
    expect(await stranded.open({ ...OLD, invitation })).toBe(successor);
    await stranded.until({ phase: 'joining' });
    await people.cleo.quit();

    const tab = await people.cleo.newTab();
    await tab.open({ invitation });
    await tab.until({ phase: 'no-quorum', name: 'C', hasSuccessor: false });
    expect(await invitationOf(tab)).toBe(invitation);
    expect(await keysOf(tab, 'local')).toEqual(['before']);
    await tab.call('startAnew');
    expect([invitation, successor]).not.toContain(await invitationOf(tab));
    await tab.expectToWrite();
  });

  test('a tab of this release joins a successor room that 0.2.0 created and wrote to', async ({ people }) => {
    const { founder, invitation } = await letBobStartAnew(people);
    const joiner = await people.cleo.newTab();
    await joiner.open({ invitation });
    await joiner.until({ hasSuccessor: true });
    await joiner.call('startAnew');
    expect(await invitationOf(joiner)).toBe(await invitationOf(founder));
    await joiner.put('joined');
    for (const tab of [joiner, founder])
      expect(await keysOf(tab, 'linearizable')).toEqual(['anew', 'before', 'joined', 'without Cleo']);
  });

  test('a 0.2.0 guest can write after the sole voter, on this release, has called close()', async ({
    people: { ada, bob },
  }) => {
    // The old tab founds the cluster, because one without old members rises to a version that 0.2.0 cannot read.
    const [guest, host] = await gather([await bob.newPage(), await ada.newPage()], (at) =>
      at === 0 ? { ...OLD, quorum: 'dynamic' } : {},
    );
    const invitation = await invitationOf(guest);
    await guest.call('close');
    await host.untilVoters('B');
    await guest.open({ ...OLD, invitation });
    await guest.until({ phase: 'ready', role: 'learner' });
    await host.until({ isEssential: true });
    expect(await host.voters()).toBe('B');
    await host.call('close');
    await ada.quit();
    await guest.expectToWrite();
    await guest.untilVoters('A');
  });
});
