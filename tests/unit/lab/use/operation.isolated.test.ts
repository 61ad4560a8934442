import { expect, test, vi } from 'vitest';
import type { PageOperation } from '../../../../src/lab/model/operation.ts';
import { runOperation } from '../../../../src/lab/use/operation.ts';
import { FakeController, readyView } from '../../../ui/fake-controller.ts';

const CUT_OFF: PageOperation = { kind: 'put', algorithm: 'raft', key: 'x', value: '1', isCutOff: true };

test('a write while isolated sets transient fault rules, and keeps the user’s rules', async () => {
  const controller = new FakeController({
    ...readyView(),
    rules: [{ id: 'isolate:A:in', kind: 'drop', to: 'A' }],
  });
  const rules = (): string[] => controller.view.rules.map(({ id }) => id);
  let during: string[] = [];
  vi.spyOn(controller.api.raft, 'put').mockImplementation(() => {
    during = rules();
    return Promise.resolve({ outcome: 'ok', index: 1, term: 1 });
  });
  await runOperation(CUT_OFF, controller.api);
  expect(during).toEqual(['isolate:A:in', 'isolate:A:out:transient', 'isolate:A:in:transient']);
  expect(rules()).toEqual(['isolate:A:in']);
});
