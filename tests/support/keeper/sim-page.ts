import { AsyncLocalStorage } from 'node:async_hooks';
import type { Page } from 'playwright';
import { vi } from 'vitest';
import { KEEPER_HOOK, type KeeperHook } from '../../../src/rooms/library/keep.ts';
import type { Thread } from '../../../src/sim/threads/thread.ts';
import type { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';

type Script = (...given: unknown[]) => unknown;

const HOOK = Symbol.for(KEEPER_HOOK);
const hooks = new AsyncLocalStorage<KeeperHook | null>();
/** All simulated tabs share one global hook, which passes each call on to the agent of the calling page. */
const DISPATCHER: KeeperHook = { open: (opening) => hooks.getStore()?.open(opening) ?? opening.asAsked() };
const DEVTOOLS = {
  on: () => undefined,
  send: () => Promise.resolve({ frameTree: { frame: {} }, result: {} }),
};

/** Runs another browser's code, which would otherwise inherit the agent if a keeper's step triggers it. */
export function withoutAgent<T>(task: () => T): T {
  return hooks.run(null, task);
}

/**
 * The part of Playwright's `Page` that `ChromiumPage` uses, on a simulated tab. It runs the keeper's real agents. `keeper` is
 * the process that gets the results, and `app` is the page's own script.
 */
export function playwrightPageOf(
  tab: SimTab,
  keeper: Thread,
  origin: string,
  app: (url: string) => void,
): Page {
  const scope = { location: { origin }, isSecureContext: true } as typeof globalThis;
  const { page } = tab;
  vi.stubGlobal(HOOK, DISPATCHER);

  const evaluate = (script: Script, ...given: unknown[]): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const fail = (): void => reject(new Error('The browser has been closed.'));
      if (!page.isAlive) return void keeper.after(1, fail);
      page.onEnd(() => keeper.after(1, fail));
      vi.stubGlobal('tabraftKeeper', scope.tabraftKeeper);
      vi.stubGlobal('tabraftActions', scope.tabraftActions);
      const result = new Promise((settle) => settle(script(...given)));
      if (given[0] instanceof ReadableStreamDefaultReader) void keeper.time.holdFor(result);
      void Promise.allSettled([result]).then(() => keeper.after(1, () => void result.then(resolve, reject)));
    });
  const handleOf = (...values: unknown[]): object => ({
    evaluate: (script: Script, given: unknown) => evaluate(script, ...values, given),
    evaluateHandle: (script: Script, given: unknown) => evaluate(script, ...values, given).then(handleOf),
    dispose: () => Promise.resolve(),
  });

  return {
    ...handleOf(),
    on: () => undefined,
    context: () => ({ newCDPSession: () => DEVTOOLS }),
    // The scripts without options only patch browser APIs.
    addInitScript: (script: Script, options?: object) => options && script(options, scope),
    goto: (url: string) => evaluate(() => hooks.run(Reflect.get(scope, HOOK) as KeeperHook, app, url)),
    close: () => {
      tab.closeWithGoodbye();
      return Promise.resolve();
    },
  } as unknown as Page;
}
