import type { PingResult } from '../../model/api.ts';
import type { RemoteCallOutcome, RemoteMember } from '../tabs/remote-nodes.ts';

export interface PingDeps {
  /** Sends a ping from this tab's node. */
  ping(name: string): Promise<PingResult>;
  /** The voter between this node and a member to which it needs no link. Null: it is linked, or should be. */
  between(name: string): RemoteMember | null;
  /** Has another tab's node send a ping. */
  pingFrom(member: RemoteMember, name: string): Promise<RemoteCallOutcome>;
}

/** In a large cluster, learners are linked only to voters. A ping between two of them is one to a voter and one from it. */
export async function pingMember(deps: PingDeps, name: string): Promise<PingResult> {
  const voter = deps.between(name);
  if (voter === null) return deps.ping(name);
  const [near, far] = await Promise.all([deps.ping(voter.name), deps.pingFrom(voter, name)]);
  if (!near.ok) return near;
  if (far.kind !== 'answered') return { ok: false, reason: far.reason };
  const response = far.answer as PingResult;
  return response.ok ? { ok: true, rttMs: near.rttMs + response.rttMs } : response;
}
