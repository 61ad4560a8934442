// @vitest-environment jsdom

import { act, createElement, useEffect, useState } from 'react';
import { createRoot } from 'react-dom/client';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createTestNetwork } from '../../../src/rooms/test-kits/index.ts';

function Stopwatch() {
  const [start] = useState(() => performance.now());
  const [seconds, setSeconds] = useState(0);
  useEffect(() => {
    const timer = window.setInterval(() => setSeconds((performance.now() - start) / 1000), 1000);
    return () => window.clearInterval(timer);
  }, [start]);
  return `${seconds} s`;
}

test('a component’s interval follows virtual time in jsdom', async () => {
  vi.stubGlobal('IS_REACT_ACT_ENVIRONMENT', true);
  onTestFinished(() => void vi.unstubAllGlobals());
  const network = createTestNetwork({ virtualTimers: true });
  onTestFinished(() => network.close());
  const element = document.createElement('div');
  const root = createRoot(element);
  act(() => root.render(createElement(Stopwatch)));
  await act(() => network.sleep(90_500));
  expect(element.textContent).toBe('90 s');
  act(() => root.unmount());
});
