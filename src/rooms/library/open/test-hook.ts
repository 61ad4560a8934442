import type { AppSetup } from '../app/app-cluster.ts';
import type { GuestNetwork, GuestSide } from '../guests/network/network.ts';
import type { Guest } from '../api/guest-types.ts';
import type { RoomPlatform } from '../common/room-platform.ts';

/**
 * The global hook through which `tabraft/testing` and `tabraft/playwright` attach to the library
 * (docs/decisions/lab.md). Only a script in this page can set the hook. Increase the version suffix when a test kit
 * becomes incompatible with pages of an earlier release. A build option instead of the hook would test something other
 * than the shipped build.
 */
export const TEST_HOOK = Symbol.for('tabraft/test-hook/1');

export interface TestHook {
  /** Replaces the browser. Relative URLs are resolved against `baseUrl`. */
  readonly simulated?: {
    readonly platform: RoomPlatform;
    readonly baseUrl: string;
    readonly guestNetwork?: GuestNetwork;
  };
  /** Lets a test kit modify the setup before a cluster opens. `options` is the object that the app passed. */
  adjust<V>(setup: AppSetup<V>, options: unknown): AppSetup<V>;
  /** Returns the network over which a guest connects. */
  adjustGuestNetwork?(network: GuestSide, clock: RoomPlatform['clock']): GuestSide;
  /** Called with each new guest, before it connects. */
  adjustGuest?<V>(guest: Guest<V>, options: unknown): void;
}

export function testHook(): TestHook | undefined {
  return (globalThis as { [TEST_HOOK]?: TestHook })[TEST_HOOK];
}
