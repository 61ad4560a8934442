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

it('the leader that this tab follows replaces the report of an older term', () => {
  expect(observedLeader(viewWithReportOf(2))).toEqual({ leader: 'B', term: 3 });
});

it('the report of a newer term replaces the leader that this tab is a follower', () => {
  expect(observedLeader(viewWithReportOf(4))).toEqual({ leader: 'C', term: 4 });
});
