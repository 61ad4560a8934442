// Loads the user's module into the page, with the code that simulates it.

import { messageOf } from '../../core/common/error-text.ts';
import { importBundle } from '../../harness/module/import-bundle.ts';
import { ModuleErrors } from '../../harness/module/errors.ts';
import { partsOf } from '../../harness/module/path.ts';
import { Tasks } from '../../node/storage/tasks.ts';
import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import { traitsOf } from '../../sim/module/run.ts';
import type { Platform } from '../../sim/module/world.ts';
import { ModuleRun, type WatchedSubject } from '../../sim/steered/module-run.ts';
import * as text from '../texts/simulated.ts';
import { ModuleView } from './module-view.ts';
import type { ModuleKit } from './player.ts';

const RUNNING_KEY = STORAGE_KEYS.labModuleRunning.key();

/** Returns the reason if the module cannot run. Unless `insists`, it does not run one that has hung this tab. */
export async function loadModule(path: string, insists: boolean): Promise<ModuleKit | string> {
  const { hash, file } = partsOf(path);
  if (!insists && sessionStorage.getItem(RUNNING_KEY) === hash) return text.hung(file);
  const bundle = await importBundle(path, new URL(path, location.href).href).catch(messageOf);
  if (typeof bundle === 'string') return bundle;
  const errors = new ModuleErrors(path, () => undefined);
  errors.bundle = bundle;
  const tasks = new Tasks();
  let onUncaught: (error: unknown) => void = () => undefined;
  const platform: Platform = {
    // A browser reports an unhandled rejection in a task of its own, which must come before the next event.
    nextTask: (callback) =>
      void tasks
        .next()
        .then(() => tasks.next())
        .then(callback),
    onUncaught: (listener) => (onUncaught = listener),
  };
  const catchOwn = (event: ErrorEvent | PromiseRejectionEvent): void => {
    const error: unknown = 'reason' in event ? event.reason : event.error;
    if (error === null || !errors.isOwn(error)) return;
    event.preventDefault();
    onUncaught(error);
  };
  // A hung page cannot remove this key, so the next page finds it and does not run the module.
  const unmark = (): void => sessionStorage.removeItem(RUNNING_KEY);
  const watch: WatchedSubject['watch'] = async (work) => {
    const running = new AbortController();
    addEventListener('error', catchOwn, running);
    addEventListener('unhandledrejection', catchOwn, running);
    addEventListener('pagehide', unmark, running);
    sessionStorage.setItem(RUNNING_KEY, hash);
    try {
      return await work();
    } finally {
      running.abort();
      unmark();
    }
  };
  const module = { path, bundle };
  const traits = await watch(() => traitsOf(module, null, platform));
  return typeof traits === 'string' ? traits : kitOf({ module, traits, platform, watch });
}

export function kitOf(subject: WatchedSubject): ModuleKit {
  return {
    path: subject.module.path,
    createRun: (setup, traceFromMs) => new ModuleRun(subject, setup, traceFromMs),
    createView: (run) => new ModuleView(run),
  };
}
