import { expect, test, type Tab } from '../support/fixtures.ts';
import { shareRealCluster } from '../support/shared-cluster.ts';

/** As the library gives it, without its name and mode. */
interface Granted {
  readonly token: number;
  readonly signal: AbortSignal;
}

declare global {
  /** The lock that this page was granted last. */
  var grantedLock: Granted | undefined;
}

const cluster = shareRealCluster();

/** Asks for the lock, and never lets it go. */
async function ask({ page }: Tab): Promise<void> {
  await page.evaluate(() => {
    globalThis.grantedLock = undefined;
    const keep = (lock: Granted): Promise<never> => {
      globalThis.grantedLock = lock;
      return new Promise(() => undefined);
    };
    window.tabraft.cluster.locks.request('job', keep).catch(() => undefined); // its signal tells that it is lost
  });
}

async function granted({ page }: Tab): Promise<number> {
  await expect
    .poll(() => page.evaluate(() => globalThis.grantedLock !== undefined), { timeout: 60_000 })
    .toBe(true);
  return page.evaluate(() => globalThis.grantedLock?.token ?? 0);
}

/** The former holder has come to itself, and still believes in its token. */
async function expectRejected({ page }: Tab): Promise<void> {
  await expect.poll(() => page.evaluate(() => globalThis.grantedLock?.signal.aborted)).toBe(true);
  const { applied } = await page.evaluate(async () => {
    const { token = 0 } = globalThis.grantedLock ?? {};
    return window.tabraft.cluster.transact({
      if: [{ lock: 'job', token }],
      then: [{ put: 'done by', value: 'a former holder' }],
    });
  });
  expect(applied).toBe(false);
}

test('a lock passes to the next tab with a higher token if its holder is isolated, frozen, killed or closed', async () => {
  const [a, b, c] = await cluster.tabs();
  await ask(a);
  const tokens = [await granted(a)];

  await ask(b);
  const { name } = await a.status();
  await b.page.evaluate((cutOff) => window.tabraft.faults.preset('isolate', cutOff), name ?? '');
  tokens.push(await granted(b));
  await b.page.evaluate(() => window.tabraft.faults.clear());
  await expectRejected(a);

  await ask(c);
  await cluster.browser.setFrozen(b.page, true);
  tokens.push(await granted(c));
  await cluster.browser.setFrozen(b.page, false);
  await expectRejected(b);

  await ask(a);
  await cluster.browser.crash(c.page);
  tokens.push(await granted(a));

  await cluster.tabs();
  await ask(b);
  await a.page.close();
  tokens.push(await granted(b));

  expect(tokens).toEqual([...new Set(tokens)].sort((one, other) => one - other));
  expect(await b.get('done by')).toEqual({ outcome: 'ok', value: null });
});
