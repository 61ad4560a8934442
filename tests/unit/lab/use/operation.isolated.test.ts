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
  expect(during.join()).toMatch(/^isolate:A:in,isolate:A:\w+:out:transient,isolate:A:\w+:in:transient$/);
  expect(rules()).toEqual(['isolate:A:in']);
});

test('the end of one write while isolated does not heal a second one', async () => {
  const controller = new FakeController(readyView());
  const ends: (() => void)[] = [];
  vi.spyOn(controller.api.raft, 'put').mockImplementation(async () => {
    await new Promise<void>((resolve) => ends.push(resolve));
    return { outcome: 'unknown', code: 'timed-out', reason: 'No answer.' };
  });
  const first = runOperation(CUT_OFF, controller.api);
  const second = runOperation(CUT_OFF, controller.api);
  await vi.waitUntil(() => ends.length === 2);
  ends[0]?.();
  await first;
  expect(controller.view.rules).toMatchObject([{ from: 'A' }, { to: 'A' }]);
  ends[1]?.();
  await second;
  expect(controller.view.rules).toEqual([]);
});
