import { expect, onTestFinished, test } from 'vitest';
import { SimProcesses } from '../../../../src/cli/commands/sim-processes.ts';
import type { Assignment } from '../../../../src/sim/module/service.ts';

test('a sweep’s process adds no listener, because Node would warn on a machine with more than ten cores', () => {
  const processes = new SimProcesses();
  const before = process.listenerCount('exit');
  onTestFinished(processes.start({} as Assignment, () => undefined));
  expect(process.listenerCount('exit')).toBe(before);
});
