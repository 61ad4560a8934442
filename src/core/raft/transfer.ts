import type { MemberId } from '../common/ids.ts';
import { isVoter } from './configuration.ts';
import { forceCampaign } from './election.ts';
import type { OperationResult, TimeoutNow } from './message.ts';
import {
  respond,
  configurationInForce,
  send,
  trace,
  type Leadership,
  type Origin,
  type Raft,
} from './state.ts';

/**
 * Leadership transfer (dissertation §3.10). The leader accepts no new operations, brings the target's log up to date,
 * and tells the target to campaign. If the target has not taken over after an election timeout, the leader resumes.
 */
export function beginTransfer(raft: Raft, origin: Origin, to: MemberId): void {
  const rejection = rejectTransfer(raft, to);
  if (rejection !== null) {
    respond(raft, origin, {
      outcome: 'failed',
      code: 'transfer-failed',
      reason: `Nothing was done: ${rejection}.`,
    });
  } else if (to === raft.id) {
    respond(raft, origin, transferred(raft));
  } else {
    const deadlineTick = raft.ticks + raft.election.timeoutRange[0];
    raft.transfer = { to, origin, term: raft.term, deadlineTick, isSent: false };
    trace(raft, { kind: 'transfer', to, outcome: 'begun' });
  }
}

function rejectTransfer(raft: Raft, to: MemberId): string | null {
  if (raft.transfer !== null) return 'another transfer is in progress';
  const { configuration } = configurationInForce(raft);
  return isVoter(configuration, to) ? null : 'only a voter can lead';
}

function transferred(raft: Raft): OperationResult {
  return { outcome: 'ok', index: raft.log.lastIndex, term: raft.term, value: new Uint8Array() };
}

/** Tells the target to campaign once it has the whole log. Runs at the end of each leader's turn. */
export function advanceTransfer(raft: Raft, leadership: Leadership): void {
  const { transfer } = raft;
  if (transfer === null || transfer.isSent || transfer.term !== raft.term) return;
  if (leadership.progress.get(transfer.to)?.matchIndex !== raft.log.lastIndex) return;
  transfer.isSent = true;
  send(raft, { type: 'timeoutNow', from: raft.id, to: transfer.to, term: raft.term });
}

/** Ends the transfer once a leader of a later term is known. */
export function settleTransfer(raft: Raft): void {
  const { transfer } = raft;
  if (transfer === null || raft.leader === null || raft.term <= transfer.term) return;
  raft.transfer = null;
  if (raft.leader === transfer.to) {
    trace(raft, { kind: 'transfer', to: transfer.to, outcome: 'done' });
    respond(raft, transfer.origin, transferred(raft));
  } else {
    giveUp(raft, transfer, 'Another member was elected meanwhile.');
  }
}

export function expireTransfer(raft: Raft): void {
  const { transfer } = raft;
  if (transfer === null || raft.ticks < transfer.deadlineTick) return;
  raft.transfer = null;
  giveUp(raft, transfer, 'It did not take over in time.');
}

function giveUp(raft: Raft, transfer: NonNullable<Raft['transfer']>, reason: string): void {
  trace(raft, { kind: 'transfer', to: transfer.to, outcome: 'given-up' });
  const outcome = transfer.isSent ? 'unknown' : 'failed';
  respond(raft, transfer.origin, { outcome, code: 'transfer-failed', reason });
}

/** Obeys only the leader of the current term: a late message must not depose a later leader. */
export function handleTimeoutNow(raft: Raft, message: TimeoutNow): void {
  if (raft.leader === message.from) forceCampaign(raft);
}
