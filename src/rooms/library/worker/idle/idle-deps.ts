import type { Clock } from '../../../../shared/base/clock.ts';
import type { KeyValueMachine } from '../../../../core/kv/machine.ts';
import type { PingMessage, IdleNote } from '../../../../core/message.ts';
import type { Raft } from '../../../../core/raft/state.ts';
import type { SessionMachine } from '../../../../core/session/machine.ts';
import type { Driver } from '../../../../node/driver/driver.ts';
import type { Pinger } from '../../../../node/round-trips/pinger.ts';
import type { Lease } from '../../../../node/session/lease.ts';

export type IdleMessage = PingMessage & { readonly rest: IdleNote };

/** The node components that are needed to enter and leave quiescence. */
export interface IdleDeps {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly driver: Driver;
  readonly values: KeyValueMachine;
  readonly machine: SessionMachine;
  readonly lease: Lease;
  readonly pinger: Pinger;
  /** Sends a ping or pong. A message addressed to this node is delivered synchronously. */
  readonly send: (message: PingMessage) => void;
}
