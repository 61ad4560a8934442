import { REGISTER_RULES, type RegisterRules } from '../../../src/core/abd/rules.ts';
import type { Rules } from '../../../src/core/raft/rules.ts';
import type { Raft } from '../../../src/core/raft/state.ts';
import { SessionMachine, type InnerMachine } from '../../../src/core/session/machine.ts';
import { findMutant } from '../../sim/catalog.ts';
import type { Mutant } from '../../../src/sim/common/mutant.ts';
import type { NodeAlgorithm } from '../../../src/sim/common/schedule.ts';

/** The names of mutants, at most one for each algorithm. The build defines them. */
declare const MUTANTS: Readonly<Partial<Record<NodeAlgorithm, string>>>;

const raftMutant = find(MUTANTS.raft);
const registerMutant = find(MUTANTS.abd);

function find(name: string | undefined): Mutant | null {
  if (name === undefined) return null;
  const mutant = findMutant(name);
  if (mutant === null) throw new Error(`There is no mutant ${name}.`);
  return mutant;
}

/** In place of src/instruments/rules.ts: the mutants instead of the rules that they break. */
export const raftRules = (raft: () => Raft): Partial<Rules> => raftMutant?.rules?.(raft) ?? {};
export const createMachine = (inner: InnerMachine): SessionMachine =>
  raftMutant?.machine?.(inner) ?? new SessionMachine(inner);
export const registerRules: RegisterRules = { ...REGISTER_RULES, ...registerMutant?.registerRules };
