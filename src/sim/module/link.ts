import { partsOf } from '../../harness/module/path.ts';
import { linkOf } from '../steered/link.ts';
import type { ModuleFailure } from './explain.ts';

/** How long before its violation a link opens. */
const LEAD_MS = 50;

/** The fragment of the lab's address that replays a failure. `path` is that of the module's bundle. */
export function linkOfFailure({ script, atMs }: ModuleFailure, path: string): string {
  const violationMs = Math.floor(atMs);
  const plan = { steps: [...script.steps], endMs: script.endMs, violationMs };
  return linkOf({
    setup: { kind: 'module', ...script.setup, plan, mutant: null },
    steps: [],
    at: [0, Math.max(0, violationMs - LEAD_MS)],
    hash: partsOf(path).hash,
  });
}
