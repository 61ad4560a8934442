import { describe, expect, it } from 'vitest';
import type { Status } from '../../../../../src/lab/model/api.ts';
import { untilReady, type ReadyDeps } from '../../../../../src/lab/real/api/create-api.ts';
import type { PageView } from '../../../../../src/lab/model/view.ts';

/** The page still shows an observer. Its node has lost the parent, which only a new report tells. */
function outdatedPage(): { deps: ReadyDeps; findParent: () => void } {
  const viewOf = (role: 'observer' | 'joining') =>
    ({
      phase: role === 'observer' ? 'ready' : 'joining',
      phaseDetail: null,
      status: { role, peers: [] } as Partial<Status>,
    }) as PageView;
  let shown = viewOf('observer');
  let actual = viewOf('joining');
  const deps: ReadyDeps = {
    view: () => shown,
    status: () => Promise.resolve((shown = actual).status),
    startedAt: () => 0,
    isCreating: () => false,
    onChange: () => () => undefined,
  };
  return { deps, findParent: () => void (shown = actual = viewOf('observer')) };
}

describe('if the node’s latest report contradicts the view, ready()', () => {
  it('waits until the node is ready again', async () => {
    const { deps, findParent } = outdatedPage();
    const ready = untilReady(deps, 60_000);
    setTimeout(findParent);
    expect(await ready).toMatchObject({ role: 'observer' });
  });

  it('rejects at its deadline', async () => {
    await expect(untilReady(outdatedPage().deps, 0)).rejects.toThrow('this node is joining');
  });
});
