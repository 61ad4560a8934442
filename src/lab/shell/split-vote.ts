import type { PageController } from '../model/page-controller.ts';
import { actionTag, TRANSIENT, transientIsolation } from '../model/script-rules.ts';
import { isAway, stateOf } from '../model/view.ts';
import * as text from '../texts/shell.ts';

/** The maximum time to isolate the leader, even if too few members remain for another election. */
const CUT_OFF_MS = 10_000;

/**
 * Forces a split vote. Isolates the leader, whose vote would break the tie, and makes the followers campaign at the
 * same time. Each votes for itself, so no candidate wins the term.
 */
export async function splitVote(controller: PageController): Promise<void> {
  const { api, view } = controller;
  const { leader, members, term } = view.status;
  const rivals = members
    .filter(({ kind, name }) => kind === 'voter' && name !== leader && !isAway(stateOf(view.nodes, name)))
    .map(({ name }) => name);
  if (leader === null || rivals.length < 2) throw new Error(text.noSplitVote);
  const hold = `split-vote:${actionTag()}${TRANSIENT}`;
  const cuts = transientIsolation(leader);
  try {
    await api.faults.set({
      id: hold,
      kind: 'hold',
      from: rivals,
      to: rivals,
      messages: ['voteRequest'],
    });
    await Promise.all(cuts.map((rule) => api.faults.set(rule)));
    await Promise.all(rivals.map((name) => api.node.campaign(name)));
    await api.faults.clear([hold]);
    // Vote requests wait for a disk write, so some may not have been sent yet. Keep the leader isolated until the
    // contested term is over.
    await untilTerm(controller, term + 2);
  } finally {
    await api.faults.clear([hold, ...cuts.map(({ id }) => id)]);
  }
}

/** Resolves when any node has reached the term, or after `CUT_OFF_MS`. */
function untilTerm(controller: PageController, wanted: number): Promise<void> {
  return new Promise((resolve) => {
    const finish = (): void => {
      clearTimeout(timer);
      unsubscribe();
      resolve();
    };
    const timer = setTimeout(finish, CUT_OFF_MS);
    const unsubscribe = controller.subscribe(() => {
      const { status, live } = controller.view;
      if ([status, ...live.nodes].some(({ term }) => term >= wanted)) finish();
    });
  });
}
