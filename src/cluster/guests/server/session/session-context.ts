import type { SharedData } from '../../../data/writes/shared-data.ts';
import type { Grant } from '../../protocol/grants.ts';
import type { MemberMessage } from '../../protocol/messages.ts';
import type { Permit, Want } from '../../protocol/rights.ts';

/** A guest's session, as its reads, watches and presences see it. */
export interface SessionContext<V> {
  readonly data: SharedData<V>;
  readonly grant: Grant;
  readonly tab: string;
  readonly permit: Permit;
  /** False: the guest has got `forbidden` for the request with this id. */
  check(id: number, wants: readonly Want[]): boolean;
  /** Sends the message if the grant still holds. Resolves once nothing waits to be sent. */
  send(message: MemberMessage): Promise<void>;
  drained(): Promise<void>;
  /**
   * Runs a task when it is the guest's turn. Few run at once, and each ends with its response. That bounds what a guest can
   * make its member hold. A task that fails ends the session.
   */
  inTurn(task: () => Promise<void>): void;
  end(): void;
}
