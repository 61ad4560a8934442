import type { RegisterOptions } from '../../core/abd/interface.ts';
import type { StoredRegisters } from '../../core/abd/register.ts';
import { Registers } from '../../core/abd/registers.ts';
import { REGISTER_RULES, type RegisterRules } from '../../core/abd/rules.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { settledVoters } from '../../core/raft/membership.ts';
import { nextInteger } from '../../core/common/random.ts';
import { RegisterRouter } from '../driver/register-router.ts';
import type { RegisterPart } from './replica.ts';

export interface RegisterParts {
  readonly options: RegisterOptions;
  readonly stored: StoredRegisters;
  /** How long a leader tries to append the next epoch to the log. */
  readonly proposeMs: number;
  readonly rules?: Partial<RegisterRules>;
  /** Chooses the members that hold the registers. Absent: the voters. */
  readonly replicasFor?: (voters: readonly MemberId[]) => readonly MemberId[];
}

/** Adds quorum registers (ABD) to a node. They use the node's disk, and its log holds their epochs. */
export function withRegisters(parts: RegisterParts): RegisterPart {
  const { options, stored, proposeMs, replicasFor } = parts;
  return ({ clock, random, driver, machine, tickMs, maxPausedMessages, send, onStep, onEvent }) =>
    new RegisterRouter(
      new Registers(options, stored, { ...REGISTER_RULES, ...parts.rules }),
      { tickMs, firstRequest: nextInteger(random, 1, 2 ** 40), maxPausedMessages },
      {
        clock,
        disk: driver.disk,
        send,
        // Epoch commands need no session for deduplication, because applying one twice is harmless.
        propose: (command, done) =>
          driver.request({ kind: 'command', command, repeatable: true }, proposeMs, done),
        epoch: () => machine.epochs.epoch,
        votersToFollow: () => {
          const voters = settledVoters(driver.raft);
          return voters === null ? null : (replicasFor?.(voters) ?? voters);
        },
        ...(onStep === undefined ? {} : { onStep }),
        onOverflow: () => onEvent({ kind: 'overflow', what: 'register messages to a paused node' }),
        onError: (error) => driver.fail(error),
      },
    );
}
