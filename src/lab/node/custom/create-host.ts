import type { CustomMessage } from '../../../core/message.ts';
import type { Tracer } from '../../../instruments/trace/log/tracer.ts';
import type { HostedParts } from '../../../node/worker-main.ts';
import { systemClock } from '../../../shared/base/clock.ts';
import type { PageConfig } from '../../../shared/config/schema.ts';
import { NO_DISK, openDisk } from './disk.ts';
import { ModuleErrors } from './errors.ts';
import { CustomHost } from './host.ts';
import { ModuleLoader } from './loader.ts';

/** Connects a user's algorithm to the worker's module loader, console and IndexedDB. Null if there is none. */
export function createHost(
  parts: HostedParts<PageConfig> & { readonly tracer: Tracer | null },
  send: (message: CustomMessage) => void,
): CustomHost | null {
  const { config, memberId, tracer, onChange } = parts;
  const path = config.algorithm;
  if (path === undefined) return null;
  const onWarning = (text: string): void => parts.onNotice({ level: 'warning', text });
  const errors = new ModuleErrors(path, (message, error) => {
    // oxlint-disable-next-line no-console -- the console links the stack to the user's source
    console.error(error);
    tracer?.record({ kind: 'error', message });
    onWarning(message);
  });
  const loader = new ModuleLoader(path, errors);
  return new CustomHost({
    path,
    memberId,
    tracer,
    errors,
    send,
    onWarning,
    onChange,
    clock: systemClock,
    load: () => loader.load(),
    openDisk: async (instance) => (config.storage.kind === 'memory' ? NO_DISK : openDisk(parts, instance)),
  });
}
