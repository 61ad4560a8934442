import type { ReactiveControllerHost } from 'lit';
import { expect, it } from 'vitest';
import { clusterOf } from '../../../../src/lab/notices/news.ts';
import type { SimulatedView } from '../../../../src/lab/model/simulation.ts';
import type { PageView } from '../../../../src/lab/model/view.ts';
import { OperationRecords } from '../../../../src/lab/use/operation-records.ts';
import { FakeController, readyView } from '../../../ui/fake-controller.ts';

function viewOf(clusterId: string, seed?: number): PageView {
  const view = readyView();
  const simulated = seed === undefined ? {} : { simulated: { setup: { seed } } as SimulatedView };
  return { ...view, status: { ...view.status, clusterId }, ...simulated };
}

it.each([
  ['kept in the same cluster', viewOf('one'), viewOf('one'), 1],
  ['dropped in another cluster', viewOf('one'), viewOf('two'), 0],
  ['kept when a simulation is rewound', viewOf('one', 1), viewOf('two', 1), 1],
  ['dropped in another simulation', viewOf('one', 1), viewOf('one', 2), 0],
])('requests are %s', async (_, before, after, count) => {
  const records = new OperationRecords({ requestUpdate: () => undefined } as ReactiveControllerHost, false);
  await records.run(
    { kind: 'put', algorithm: 'raft', key: 'x', value: '1' },
    new FakeController(readyView()),
  );
  records.enter(clusterOf(before));
  records.enter(clusterOf(after));
  expect(records.list).toHaveLength(count);
});
