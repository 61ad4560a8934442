import type { RoomPlatform } from '../../../src/rooms/library/platform.ts';

/**
 * Makes a page wait for `step` before it gets the result of any asynchronous call to its platform, including the catalog,
 * the rollbacks and the locks. The call itself takes effect at once, as a request that a browser has sent does.
 */
export function withSteps(platform: RoomPlatform, step: () => Promise<void>): RoomPlatform {
  const stepped = <T extends object>(target: T): T => {
    const entries = Object.entries(target).map(([name, member]: [string, unknown]) => {
      if (typeof member !== 'function') return [name, member];
      const call = (...given: unknown[]): unknown => {
        const result: unknown = Reflect.apply(member, target, given);
        return result instanceof Promise ? result.finally(step) : result;
      };
      return [name, call];
    });
    return Object.fromEntries(entries) as T;
  };
  return {
    ...stepped(platform),
    rollbacks: stepped(platform.rollbacks),
    openAppStore: (app) => stepped(platform.openAppStore(app)),
    openCatalog: (app) => stepped(platform.openCatalog(app)),
  };
}
