import type * as AddOn from '../../../src/actions/index.ts';
import type { AppTab } from './app-site.ts';
import { expect } from './fixtures.ts';

declare global {
  var appActions: AddOn.Actions<AddOn.ActionMap<string>, string>;
  /** The `self.id` of each tab whose value has arrived. */
  var heardFrom: string[];
}

/** Gives each tab the actions of these tests, as `appActions`. */
export async function addActions(tabs: readonly AppTab[]): Promise<void> {
  for (const { page } of tabs)
    await page.evaluate(async (path) => {
      const { withActions } = (await import(path)) as typeof AddOn;
      const actions: AddOn.ActionMap<string> = {
        async add(tx) {
          const count = Number((await tx.get('count'))?.value ?? 0) + 1;
          tx.put('count', String(count));
          return count;
        },
        /** Runs again after `everyMs`, `left` more times. Then it writes how late each timer was. */
        tick(tx, left: number, everyMs: number, lateMs: number[] = [], at = tx.now) {
          const all = tx.timer === null ? [] : [...lateMs, tx.now - at];
          const next = tx.now + everyMs;
          if (left === 0) tx.put('late', JSON.stringify(all));
          else tx.schedule('tick', { action: 'tick', args: [left - 1, everyMs, all, next], at: next });
        },
        block(_tx, ms: number) {
          const end = performance.now() + ms;
          while (performance.now() < end);
        },
      };
      globalThis.appActions = withActions(appCluster, { version: 1, actions });
    }, '/lib/actions.js');
}

/** Resolves with the result of an action, or with the code and the outcome of its error. */
export function run({ page }: AppTab, name: string, ...args: number[]): Promise<unknown> {
  return page.evaluate(
    (call) =>
      appActions.run(call.name, ...call.args).catch((error: unknown) => {
        const { code, outcome } = error as Record<string, unknown>;
        return { code, outcome };
      }),
    { name, args },
  );
}

/** Each tab sends one value on a new channel, and gets that of each other tab. */
export async function expectChannelAmong(tabs: readonly AppTab[]): Promise<void> {
  const name = crypto.randomUUID();
  const ids: string[] = [];
  for (const { page } of tabs)
    ids.push(
      await page.evaluate((channel) => {
        globalThis.heardFrom = [];
        appCluster.channel(channel).subscribe(({ from, value }) => value === from && heardFrom.push(from));
        return appCluster.self.id;
      }, name),
    );
  for (const { page } of tabs)
    await page.evaluate((channel) => appCluster.channel(channel).send(appCluster.self.id), name);
  for (const [at, { page }] of tabs.entries())
    await expect
      .poll(() => page.evaluate(() => heardFrom.toSorted(), null))
      .toEqual(ids.toSpliced(at, 1).sort());
}

/** How far the cluster's time is ahead of this machine's date. `new Date()` ignores `setDeviceClock`. */
export function aheadMsOf({ page }: AppTab): Promise<number> {
  return page.evaluate(() => appCluster.now() - new Date().getTime(), null);
}
