import type { Clock } from '../../shared/base/clock.ts';

/** The names that Chromium uses for the local network permission. Each is tried, because unknown names are rejected. */
const NAMES = ['local-network', 'local-network-access'];

/**
 * Queries the permission to connect to devices in the local network. For pages from the internet, Chromium blocks such
 * WebRTC connections until the user agrees. Resolves with null if this page needs no permission.
 */
export async function queryNetworkPermission(): Promise<PermissionStatus | null> {
  if (isLocalHost(location.hostname)) return null;
  for (const name of NAMES) {
    const status = await navigator.permissions.query({ name: name as PermissionName }).catch(() => null);
    if (status !== null) return status;
  }
  return null;
}

/**
 * Returns the local network permission's state if it is blocking the connection to an unconnected peer, or else null.
 */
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

/** Whether a host name is valid only in a local network. All IP addresses count as local. */
export function isLocalHost(name: string): boolean {
  return /^\[|^[\d.]+$|^[^.]*$|\.(local|localhost|lan|internal|test|home\.arpa)$/.test(name);
}
