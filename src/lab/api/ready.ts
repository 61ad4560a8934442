import { promotedTogether } from '../../core/raft/promotion.ts';
import type { Status } from '../api.ts';
import type { PageView } from '../view.ts';

export const DEFAULT_READY_TIMEOUT_MS = 30_000;
/** How long after the start `ready` waits for links that are still connecting. */
const LINK_GRACE_MS = 3000;
const CHECK_PERIOD_MS = 50;

export interface ReadyDeps {
  /** The newest view. The rendered one may still show the previous run. */
  view(): PageView;
  status(): Promise<Status>;
  /** When this tab's member was started (`performance.now`). */
  startedAt(): number;
  isFounding(): boolean;
  /** Calls `listener` after each change. The returned function ends this. */
  onChange(listener: () => void): () => void;
}

/**
 * Resolves once the tab has joined, knows a leader and has no connecting links. A learner that is about to become a voter
 * is ready once it is one.
 */
export async function untilReady(deps: ReadyDeps, timeoutMs: number): Promise<Status> {
  const deadline = performance.now() + timeoutMs;
  return new Promise((resolve, reject) => {
    const check = (): void => {
      const view = deps.view();
      if (!deps.isFounding() && isReady(view, deps.startedAt())) {
        finish();
        resolve(deps.status());
      } else if (performance.now() >= deadline) {
        finish();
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

/** Whether the learners that are there will become voters. */
function willVote(members: Status['members'], targetVoters: number): boolean {
  const voters = members.filter(({ kind }) => kind === 'voter').length;
  const learners = members.filter(({ kind, reachable }) => kind === 'learner' && reachable).length;
  const wanted = promotedTogether(voters, targetVoters);
  return wanted > 0 && learners >= wanted;
}

function isReady({ phase, status, targetVoters }: PageView, startedAt: number): boolean {
  if (phase !== 'ready' && phase !== 'alone') return false;
  if (status.role === 'learner' && willVote(status.members, targetVoters)) return false;
  const isSettling = status.peers.some((peer) => peer.state === 'connecting');
  return !isSettling || performance.now() - startedAt > LINK_GRACE_MS;
}
