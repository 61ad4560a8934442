import type * as AddOn from '../../../src/rooms/library/actions/index.ts';
import type { AppTab } from './app-site.ts';
import { expect } from './fixtures.ts';

declare global {
  var appActions: AddOn.Actions<AddOn.ActionMap<string>, string>;
  /** The `self.id` of each tab whose value has arrived. */
  var heardFrom: string[];
}

/** Gives each tab the actions of these tests, as `appActions`. `folder`: where the site has their release. */
export async function addActions(tabs: readonly AppTab[], folder = '/lib'): Promise<void> {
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
    }, `${folder}/actions.js`);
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

/** Opens a new channel in each tab. `heard` gives the senders of what has arrived in each tab, and `others` all but itself. */
async function openChannel(tabs: readonly AppTab[]) {
  const name = crypto.randomUUID();
  const inEach = <R>(script: (channel: string) => R) =>
    Promise.all(tabs.map(({ page }) => page.evaluate(script, name)));
  const ids = await inEach((channel) => {
    const heard: string[] = (globalThis.heardFrom = []);
    appCluster.channel(channel).subscribe(({ from, value }) => value === from && heard.push(from));
    return appCluster.self.id;
  });
  return {
    send: () => inEach((channel) => appCluster.channel(channel).send(appCluster.self.id)),
    heard: () => inEach(() => heardFrom.toSorted()),
    others: ids.map((_, at) => ids.toSpliced(at, 1).sort()),
  };
}

/** Each tab sends one value on a new channel, and gets that of each other tab once. */
export async function expectChannelAmong(tabs: readonly AppTab[]): Promise<void> {
  const channel = await openChannel(tabs);
  await channel.send();
  await expect.poll(channel.heard).toEqual(channel.others);
}

/** How far the cluster's time is ahead of this machine's date. `new Date()` ignores `setDeviceClock`. */
export function aheadMsOf({ page }: AppTab): Promise<number> {
  return page.evaluate(() => appCluster.now() - new Date().getTime(), null);
}
