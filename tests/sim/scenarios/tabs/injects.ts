import type { ScheduledFaultKind } from '../../../../src/sim/common/fault-kinds.ts';
import { INJECT_ON_APPS } from './app-faults.ts';
import { INJECT, type Inject } from './nemesis.ts';
import { INJECT_ON_PATHS } from './path-faults.ts';
import { INJECT_ON_TIMING } from './timing-faults.ts';

export type Injects = Readonly<Partial<Record<ScheduledFaultKind, Inject>>>;

/** The faults of whole tabs, with or without guests. */
export const INJECTS: Injects = { ...INJECT, ...INJECT_ON_PATHS, ...INJECT_ON_APPS, ...INJECT_ON_TIMING };
