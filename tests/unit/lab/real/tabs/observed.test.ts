import { expect, it } from 'vitest';
import { observedLeader } from '../../../../../src/lab/real/tabs/observed.ts';
import type { PageView } from '../../../../../src/lab/model/view.ts';
import { liveNode, readyView } from '../../../../ui/fake-controller.ts';

/** This tab's node follows B in term 3. The last report of C says that C leads. */
function viewWithReportOf(term: number): PageView {
  const view = readyView();
  return {
    ...view,
    status: { ...view.status, role: 'follower', leader: 'B', term: 3 },
    live: { ...view.live, nodes: [liveNode('C', { role: 'leader', term })] },
  };
}

it('this tab’s known leader overrides a report from an older term', () => {
  expect(observedLeader(viewWithReportOf(2))).toEqual({ leader: 'B', term: 3 });
});

it('a report from a newer term overrides this tab’s known leader', () => {
  expect(observedLeader(viewWithReportOf(4))).toEqual({ leader: 'C', term: 4 });
});
