import { MAX_CHANGES } from '../../core/kv/history.ts';
import { MAX_CHILDREN } from '../../core/raft/children.ts';
import { MAX_MEMBERS } from '../../core/raft/log-entry.ts';
import { SESSION_LIMITS } from '../session/session.ts';

/**
 * The limits and long durations that a worker gets from its platform. Only tests lower them
 * (docs/decisions/lab.md).
 */
export const WORKER_LIMITS = {
  ...SESSION_LIMITS,
  maxMembers: MAX_MEMBERS,
  maxChildren: MAX_CHILDREN,
  historyChanges: MAX_CHANGES,
};

export type WorkerLimits = Readonly<typeof WORKER_LIMITS>;
