import type { Clock } from '../../shared/base/clock.ts';

/** Chromium's names of one permission. A browser rejects a query for names that it does not know. */
const NAMES = ['local-network', 'local-network-access'];

/**
 * Whether the browser lets this page connect to devices of the local network. Chromium asks its user before a page from
 * the internet may do so, and holds back WebRTC until then. Null: this browser does not ask, or not for this page.
 */
export async function queryNetworkPermission(): Promise<PermissionStatus | null> {
  if (isLocalHost(location.hostname)) return null;
  for (const name of NAMES) {
    const status = await navigator.permissions.query({ name: name as PermissionName }).catch(() => null);
    if (status !== null) return status;
  }
  return null;
}

/** Whether the permission keeps this page from reaching a tab to which it has no other path. */
export function missingPermission(
  peers: readonly { readonly state: string; readonly permission: PermissionState | null }[],
): 'prompt' | 'denied' | null {
  const answers = peers.filter(({ state }) => state !== 'connected').map(({ permission }) => permission);
  return (['prompt', 'denied'] as const).find((answer) => answers.includes(answer)) ?? null;
}

/** Resolves once the user has answered, or after `timeoutMs`. */
export async function untilAnswered(
  clock: Clock,
  permission: PermissionStatus,
  timeoutMs: number,
): Promise<void> {
  await new Promise<void>((resolve) => {
    permission.addEventListener('change', () => resolve(), { once: true });
    clock.after(timeoutMs, resolve);
  });
}

/** Whether a host name exists in local networks only. Bare addresses count as local. */
export function isLocalHost(name: string): boolean {
  return /^\[|^[\d.]+$|^[^.]*$|\.(local|localhost|lan|internal|test|home\.arpa)$/.test(name);
}
