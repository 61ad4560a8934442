import { gather } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { test, type People, type PersonTab } from '../support/people.ts';

// People close their browsers, and only some of them return.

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
async function spendEvening({ ada, bob, cleo }: People): Promise<Evening> {
  const pages = await Promise.all([ada.newPage(), bob.newPage(), cleo.newPage()]);
  const [adas, bobs, first] = await gather(pages);
  const invitation = await invitationOf(adas);
  const second = await cleo.newTab();
  await second.open({ invitation });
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
async function meetInTheMorning({ ada, cleo }: People, { invitation, session }: Evening) {
  const [adas, cleos] = await Promise.all([ada.newTab(), cleo.newTab()]);
  // A new tab would take either of Cleo's members. A restored one takes its own.
  await cleos.page.evaluate((items) => items.forEach((item) => sessionStorage.setItem(...item)), session);
  await cleos.open({ invitation });
  await cleos.until({ phase: 'no-quorum', name: 'C' });
  expect(await cleos.voters()).toBe('ABC');
  await adas.open({ invitation });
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
  const evening = await spendEvening(people);
  await expectBothToWrite(...(await meetInTheMorning(people, evening)));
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
