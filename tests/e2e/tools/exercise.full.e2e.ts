import { writeFile } from 'node:fs/promises';
import { filledIn, UNUSUAL } from '../../exercise/answers.ts';
import { agreedLeader, expect, openCluster, ROOT, Tab, test } from '../support/fixtures.ts';
import { endAll, LOCAL_URL, start } from '../support/started.ts';

test.afterEach(endAll);

async function serveTabs(source: string): ReturnType<typeof start> {
  const file = test.info().outputPath('my rules.ts');
  await writeFile(file, source);
  const args = ['--import', 'tsx', 'tools/exercise/main.ts', 'tabs', '--file', file, '--port', '0'];
  return start(ROOT, [process.execPath, ...args], LOCAL_URL, 120_000);
}

test('three tabs that run a student’s rules keep a value when their leader closes', async ({ context }) => {
  const logsFirstCalls = filledIn(UNUSUAL).replace(
    /export function (\w+)[^]*?\{\n/g,
    "$& if (!$1.wasCalled) console.log('$1'); $1.wasCalled = true;",
  );
  const logged: string[] = [];
  context.on('console', (message) => logged.push(message.text()));
  const { url } = await serveTabs(logsFirstCalls);
  const tabs = await openCluster(context, url, 3);
  const leader = await agreedLeader(tabs);
  expect(await leader.put('colour', 'blue')).toMatchObject({ outcome: 'ok' });

  await leader.page.close();
  const others = tabs.filter((tab) => tab !== leader);
  await agreedLeader(others);
  for (const tab of others) expect(await tab.get('colour')).toMatchObject({ outcome: 'ok', value: 'blue' });
  await expect.poll(() => Object.keys(UNUSUAL).filter((name) => !logged.includes(name))).toEqual([]);
});

test('a tab runs an incorrect rule as written, and uses the built-in version of each blank rule', async ({
  context,
}) => {
  const { url, printed } = await serveTabs(filledIn({ mayServeReads: 'false' }));
  expect(printed()).toMatch(/mayServeReads +yours, which is WRONG\nisReadConfirmed +built-in/);
  const tab = await Tab.open(context, url);
  await agreedLeader([tab]);
  expect(await tab.put('colour', 'blue')).toMatchObject({ outcome: 'ok' });
  expect(await tab.get('colour', 'local')).toMatchObject({ value: 'blue' });
  expect((await tab.get('colour')).outcome).not.toBe('ok');
});

test('tabs whose rule allows double voting report it, and their test shows the violation in the stage', async ({
  context,
}) => {
  const { url } = await serveTabs(filledIn({ hasVoteToGive: 'true' }));
  const tabs = await openCluster(context, url, 3);
  const tab = await agreedLeader(tabs);
  const { page } = tab;
  await tab.show();
  await expect(page.getByText('hasVoteToGive is wrong.')).toBeVisible();
  await page.getByRole('button', { name: 'Run the test' }).click();
  await expect(page.getByRole('status', { name: 'Verdict' })).toContainText('The test failed.');
  await expect(page.locator('tabraft-stage .say .bad')).toContainText('“one vote a term” is violated');
});
