import type { ReactiveControllerHost } from 'lit';
import { expect, test } from 'vitest';
import type { PageOperation } from '../../../../src/lab/model/operation.ts';
import { LabCallLog } from '../../../../src/lab/real/logs.ts';
import { OperationRecords } from '../../../../src/lab/use/operation-records.ts';
import { FakeController, readyView } from '../../../ui/fake-controller.ts';

const SET = { op: 'SET', key: 'y', val: '2' } as const;

test.each<[PageOperation, string]>([
  [{ kind: 'put', algorithm: 'raft', key: 'x', value: '1' }, 'raft write x 1'],
  [{ kind: 'delete', algorithm: 'abd', key: 'x' }, 'abd write x null'],
  [{ kind: 'cas', key: 'x', expected: 'stored', value: '1' }, 'raft write x 1'],
  [{ kind: 'transaction', instructions: [SET, { op: 'ASSERT', key: 'x', val: 'stored' }] }, 'raft write y 2'],
  [{ kind: 'get', algorithm: 'raft', key: 'x', consistency: 'linearizable' }, 'raft read x stored'],
  [{ kind: 'get', algorithm: 'raft', key: 'x', consistency: 'local' }, 'raft local-read x stored'],
  [{ kind: 'get', algorithm: 'raft', key: 'z', consistency: 'local' }, 'raft local-read z null'],
])('the diagram’s client shows %j as "%s"', async (operation, shown) => {
  const log = new LabCallLog(() => undefined);
  const controller = Object.assign(new FakeController(readyView()), { follow: log.follow });
  controller.store.set('x', 'stored');
  const host = { requestUpdate: () => undefined } as ReactiveControllerHost;
  const running = new OperationRecords(host, false).run(operation, controller);
  expect(log.list).toMatchObject([{ at: 'A', answer: null }]);
  await running;
  expect(log.list.map(({ algorithm, kind, key, value }) => `${algorithm} ${kind} ${key} ${value}`)).toEqual([
    shown,
  ]);
  expect(log.list[0]?.answer?.outcome).toBe('ok');
});

test('the client keeps its newest calls, and matches each response to its call', () => {
  const log = new LabCallLog(() => undefined);
  const answers = Array.from({ length: 13 }, (_, key) =>
    log.follow({ at: 'A', algorithm: 'raft', kind: 'write', key: String(key), value: '1' }),
  );
  for (const at of [0, 2]) answers[at]?.({ outcome: 'unknown' });
  expect(log.list.flatMap(({ key, answer }) => (answer === null ? [] : key))).toEqual(['2']);
  expect([log.list.length, log.list[0]?.key]).toEqual([12, '1']);
});
