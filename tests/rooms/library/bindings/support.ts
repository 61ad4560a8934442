import { createElement as h, StrictMode, useEffect, type ReactNode } from 'react';
import { flushSync } from 'react-dom';
import { createRoot } from 'react-dom/client';
import { onTestFinished, vi } from 'vitest';
import { createTestNetwork, type TestNetwork } from '../../../../src/rooms/test-kits/index.ts';

/** A network whose virtual time also drives the timeouts of the hooks. */
export function createNetwork(): TestNetwork {
  const network = createTestNetwork({ seed: 1, latencyMs: 100 });
  vi.stubGlobal('setTimeout', (callback: () => void, ms: number) => {
    const timer = { isActive: true };
    void network.sleep(ms).then(() => timer.isActive && callback());
    return timer;
  });
  vi.stubGlobal('clearTimeout', (timer?: { isActive: boolean }) => timer && (timer.isActive = false));
  onTestFinished(() => {
    vi.unstubAllGlobals();
    // A tab that outlived jsdom would dispatch Node's events to jsdom's targets, which throws.
    network.close();
  });
  return network;
}

/** Returns a function that renders under StrictMode, and throws what the components throw. */
export function createScreen(): (node: ReactNode) => void {
  const errors: unknown[] = [];
  const root = createRoot(document.createElement('div'), { onUncaughtError: (error) => errors.push(error) });
  onTestFinished(() => {
    root.unmount();
    return drainReact();
  });
  return (node) => {
    flushSync(() => root.render(h(StrictMode, null, node)));
    if (errors.length > 0) throw errors.pop();
  };
}

/**
 * Waits for React's queued tasks by queuing one behind them. They read `window`, so they would throw if Vitest removed
 * jsdom first.
 */
function drainReact(): Promise<void> {
  return new Promise((resolve) => {
    function Last(): null {
      useEffect(resolve);
      return null;
    }
    createRoot(document.createElement('div')).render(h(Last));
  });
}

/** A component that calls a hook. `results` has the result of each render, without immediate repetitions. */
export function probe<T>(useHook: () => T) {
  const results: T[] = [];
  function Probe(): null {
    const result = useHook();
    if (results.length === 0 || results.at(-1) !== result) results.push(result);
    return null;
  }
  return { Probe, results, last: () => results.at(-1) as T };
}
