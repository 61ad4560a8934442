import { REGISTER_RULES, type RegisterRules } from '../core/abd/rules.ts';
import type { Rules } from '../core/raft/rules.ts';
import type { Raft } from '../core/raft/state.ts';
import { SessionMachine, type InnerMachine } from '../core/session/machine.ts';

/**
 * The safety rules of instrumented nodes, in a module of their own. To prove that the checks can fail, tests build
 * the workers with another module in its place (tests/e2e/support/mutant-build.ts).
 */
export const raftRules: (raft: () => Raft) => Partial<Rules> = () => ({});
export const createMachine = (inner: InnerMachine): SessionMachine => new SessionMachine(inner);
export const registerRules: RegisterRules = REGISTER_RULES;
