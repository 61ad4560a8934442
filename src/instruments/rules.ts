import { REGISTER_RULES, type RegisterRules } from '../core/abd/rules.ts';
import type { Rules } from '../core/raft/rules.ts';
import type { Raft } from '../core/raft/state.ts';
import { SessionMachine, type InnerMachine } from '../core/session/machine.ts';

/**
 * The safety rules that instrumented nodes use. They have their own module so that tests can substitute a buggy version
 * at build time, and verify that the checks catch it (tests/e2e/support/mutant-build.ts).
 */
export const raftRules: (raft: () => Raft) => Partial<Rules> = () => ({});
export const createMachine = (inner: InnerMachine): SessionMachine => new SessionMachine(inner);
export const registerRules: RegisterRules = REGISTER_RULES;
