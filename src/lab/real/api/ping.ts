import type { PingResult } from '../../model/api.ts';
import type { RemoteCallOutcome, RemoteMember } from '../tabs/remote-nodes.ts';

export interface PingDeps {
  /** Sends a ping from this tab's node. */
  ping(name: string): Promise<PingResult>;
  /** A voter through which this node can reach the named member. Null if they are expected to link directly. */
  between(name: string): RemoteMember | null;
  /** Asks the node of `member` to ping the member called `name`. */
  pingFrom(member: RemoteMember, name: string): Promise<RemoteCallOutcome>;
}

/** In a large cluster, learners link only to voters, so a ping between two learners adds up two hops. */
export async function pingMember(deps: PingDeps, name: string): Promise<PingResult> {
  const voter = deps.between(name);
  if (voter === null) return deps.ping(name);
  const [near, far] = await Promise.all([deps.ping(voter.name), deps.pingFrom(voter, name)]);
  if (!near.ok) return near;
  if (far.kind !== 'answered') return { ok: false, reason: far.reason };
  const response = far.answer as PingResult;
  return response.ok ? { ok: true, rttMs: near.rttMs + response.rttMs } : response;
}
