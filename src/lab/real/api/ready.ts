import { promotedTogether } from '../../../core/raft/promotion.ts';
import type { Status } from '../../model/api.ts';
import type { PageView } from '../../model/view.ts';

export const DEFAULT_READY_TIMEOUT_MS = 30_000;
/** How long after the start `ready` waits for links that are still connecting. */
const LINK_GRACE_MS = 3000;
const CHECK_PERIOD_MS = 50;

export interface ReadyDeps {
  /** Returns an up-to-date view. The rendered view may still be from before the node restarted. */
  view(): PageView;
  status(): Promise<Status>;
  /** When this tab's member was started (`performance.now`). */
  startedAt(): number;
  isCreating(): boolean;
  /** Calls `listener` after each change. Returns an unsubscribe function. */
  onChange(listener: () => void): () => void;
}

/**
 * Resolves once the tab has joined, knows a leader and has no links that are still connecting. A learner that is about
 * to be promoted also waits for its promotion.
 */
export async function untilReady(deps: ReadyDeps, timeoutMs: number): Promise<Status> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    await untilViewIsReady(deps, deadline, timeoutMs);
    // The view may be seconds old on a busy page, so fetch the status, which also refreshes the view, and check again.
    const status = await deps.status();
    if (isReady(deps)) return status;
  }
}

function untilViewIsReady(deps: ReadyDeps, deadline: number, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const check = (): void => {
      if (isReady(deps)) {
        finish();
        resolve();
      } else if (performance.now() >= deadline) {
        finish();
        const view = deps.view();
        const why = view.phaseDetail ?? `this node is ${view.phase}`;
        reject(new Error(`Not ready within ${timeoutMs} ms: ${why}.`));
      }
    };
    const timer = setInterval(check, CHECK_PERIOD_MS);
    const unsubscribe = deps.onChange(check);
    const finish = (): void => {
      clearInterval(timer);
      unsubscribe();
    };
    check();
  });
}

/** Whether the reachable learners are about to be promoted. */
function willVote(members: Status['members'], targetVoters: number): boolean {
  const voters = members.filter(({ kind }) => kind === 'voter').length;
  const learners = members.filter(({ kind, reachable }) => kind === 'learner' && reachable).length;
  const wanted = promotedTogether(voters, targetVoters);
  return wanted > 0 && learners >= wanted;
}

function isReady(deps: ReadyDeps): boolean {
  const { phase, status, targetVoters } = deps.view();
  if (deps.isCreating() || (phase !== 'ready' && phase !== 'alone')) return false;
  if (status.role === 'learner' && willVote(status.members, targetVoters)) return false;
  const isSettling = status.peers.some((peer) => peer.state === 'connecting');
  return !isSettling || performance.now() - deps.startedAt() > LINK_GRACE_MS;
}
