import type { Tabraft, TracePage } from '../../model/api.ts';
import type { TraceDeps } from './trace-export.ts';

const NO_TRACE =
  'This node keeps no trace: trace.enabled is false in config.json, or the address says trace=off.';

/** The part of `window.tabraft` that exports what the nodes did. */
export function createTrace(deps: TraceDeps): Tabraft['trace'] {
  const page = async (after: number): Promise<TracePage> => {
    if (!Number.isSafeInteger(after) || after < 0)
      throw new TypeError('after: expected 0, or the `next` of a page');
    const found = deps.isEnabled ? await deps.page(after) : null;
    if (found === null) throw new Error(NO_TRACE);
    return found;
  };
  return {
    page,
    async export(...asked) {
      if (!deps.isEnabled) throw new Error(NO_TRACE);
      const { exportTraces } = await import('./trace-export.ts');
      return exportTraces(deps, page, ...asked);
    },
    async recording() {
      const recording = await deps.node().recording();
      if (recording === null)
        throw new Error('This node does not record its inputs: trace.inputBytes in config.json is 0.');
      return recording;
    },
  };
}
