import type { SimBrowser } from '../../../src/sim/platform/device/browser.ts';
import type { Thread } from '../../../src/sim/platform/device/thread.ts';

/** Calls `onStep` before the browser changes a replica, its rollbacks or its list of rooms. */
export function watchSteps(browser: SimBrowser, onStep: (name: string) => void): void {
  function watched<T extends object>(thread: Thread, target: T, names: readonly (keyof T & string)[]): T {
    const calls = names.map((name) => {
      const call = (...given: unknown[]): unknown => {
        if (thread.isAlive) onStep(name);
        return thread.isAlive
          ? (target[name] as (...all: unknown[]) => unknown)(...given)
          : new Promise(() => undefined);
      };
      return [name, call] as const;
    });
    return { ...target, ...Object.fromEntries(calls) };
  }

  const { storage } = browser;
  const openCatalog = browser.openCatalog.bind(browser);
  const rollbackStoreOf = storage.rollbackStoreOf.bind(storage);
  const platformOf = storage.platformOf.bind(storage);
  browser.openCatalog = (page, app) => watched(page, openCatalog(page, app), ['remember', 'forget']);
  storage.rollbackStoreOf = (thread) => watched(thread, rollbackStoreOf(thread), ['update']);
  storage.platformOf = (thread) => {
    const platform = watched(thread, platformOf(thread), ['openMember', 'deleteMember']);
    return {
      ...platform,
      openMember: async (...given) => watched(thread, await platform.openMember(...given), ['write']),
    };
  };
}
