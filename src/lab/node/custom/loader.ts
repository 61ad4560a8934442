import { CustomHost, type HostDeps } from '../../../harness/module/host.ts';
import { importBundle } from '../../../harness/module/import-bundle.ts';
import type { Tracer } from '../../../instruments/trace/log/tracer.ts';
import type { HostedParts } from '../../../node/worker-main.ts';
import { systemClock } from '../../../shared/base/clock.ts';
import type { PageConfig } from '../../../shared/config/schema.ts';
import { NO_DISK, openDisk } from './disk.ts';

/** Connects a user's algorithm to the worker's module loader, console and IndexedDB. Null if there is none. */
export function createHost(
  parts: HostedParts<PageConfig> & { readonly tracer: Tracer | null },
  node: Pick<HostDeps, 'send' | 'isDiskShort'>,
): CustomHost | null {
  const { config, memberId, tracer, onChange } = parts;
  const path = config.algorithm;
  if (path === undefined) return null;
  const onWarning = (text: string): void => parts.onNotice({ level: 'warning', text });
  const host = new CustomHost({
    path,
    memberId,
    tracer,
    ...node,
    onWarning,
    onChange,
    clock: systemClock,
    globals: { Math, Date, performance, crypto, console },
    maxPending: config.limits.pendingRequests,
    // The worker's script is in `assets`.
    load: () => importBundle(path, new URL(`../${path}`, self.location.href).href),
    openDisk: async (instance) =>
      config.storage.kind === 'memory' ? NO_DISK : openDisk(parts, instance, parts.freeSpace),
    onError(message, error) {
      // oxlint-disable-next-line no-console -- the console links the stack to the user's source
      console.error(error);
      tracer?.record({ kind: 'error', message });
      onWarning(message);
    },
  });
  // Without `preventDefault`, the module's error would stop the whole node.
  const catchOwn = (event: Event, error: unknown): void => {
    if (!host.errors.isOwn(error)) return;
    event.preventDefault();
    host.errors.reportUncaught(error);
  };
  self.addEventListener('error', (event) => catchOwn(event, event.error));
  self.addEventListener('unhandledrejection', (event) => catchOwn(event, event.reason));
  return host;
}
