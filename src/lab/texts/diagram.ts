// The members and the frame of the stage. The first paint loads this file.

import * as actions from './actions.ts';
import type { Role } from '../model/api.ts';
import { roles } from './model.ts';
import type { FlightKind } from '../playback/flights.ts';
import { formatCount, plural } from './format.ts';

// Cluster

export const cluster = 'Cluster';
export const members = 'Members and this node';
export const raftMembers = 'Members and this node, in the built-in Raft';
export const details = 'Details';

// Facts

export const term = 'Term';
export const leader = 'Leader';
export const noLeader = 'none';
export const committed = 'Committed';
export const applied = 'Applied';

// Member

export const voter = 'Voter';

export const thisTab = 'this tab';
export const thisBrowser = 'this browser';
export const unknownDevice = 'device unknown';

export const isolated = 'isolated by a fault';
export const asleep = 'asleep';
export const reachable = 'reachable';
export const notReachable = 'unreachable';

export const runsHere = 'running in this tab’s worker';
export const doesNotRun = 'not running';
export const noLink = 'no link';
export const roundTrip = 'Round trip';

/** How messages reach a member. */
export const paths = {
  direct: 'direct',
  turn: 'through a TURN server',
  server: 'through the signaling server',
} as const;

export const channels = {
  worker: 'worker channel',
  relay: 'relayed by the page',
  local: 'local, no network',
} as const;

export function link(state: string): string {
  return `link ${state}`;
}

export function member(name: string): string {
  return `Member ${name}`;
}

export function makeVoter(name: string): string {
  return `${actions.makeVoter}: ${name}`;
}

export function makeLeader(name: string): string {
  return `${actions.makeLeader}: ${name}`;
}

export function heal(name: string): string {
  return `${actions.heal} ${name}`;
}

export function isolate(name: string): string {
  return `${actions.isolate} ${name}`;
}

export function remove(name: string): string {
  return `${actions.remove} ${name}`;
}

// Members

export const noMembers = 'No members are known yet.';

/** Describes a tab that is not a member. `state` is its link state, and `isFull` means the member limit is reached. */
export function stranger(state: string, isFull: boolean): string {
  if (isFull) return `Extra tab (the cluster is full): ${state === 'connected' ? 'observing' : state}`;
  return `Joining tab: ${state === 'connected' ? 'connected, waiting to be added' : state}`;
}

// Node actions

export const snapshot = 'Snapshot';

/** `name` is null if the node has no name yet. */
export function thisNode(name: string | null): string {
  return `This node${name === null ? '' : `, ${name}`}`;
}

// Member cards

export const notHeard = 'Offline';
export const asleepRole = 'Asleep';
export const unobserved = 'Unknown';
export const crashed = 'Crashed';

export function paused(role: Role): string {
  return `${roles[role]}, paused`;
}

/** `votedFor`: null if the member has not voted in this term. */
export function vote(term: number, votedFor: string | null): string {
  return `term ${term}, ${votedFor === null ? 'no vote' : `voted ${votedFor}`}`;
}

export const isPaused = 'Paused';
export const replica = 'Replica';
export const noReplica = 'No replica';

// Stage

export const nobody = 'This tab knew of no members at that time.';
export const openTab = 'Open a tab';

/** Each kind of message has its own shape as well as its own colour. */
export const flights: Readonly<Record<FlightKind, string>> = {
  vote: '■ vote',
  append: '▲ append',
  heartbeat: '● heartbeat',
  snapshot: '◆ snapshot',
  other: '+ other',
  query: '○ query',
  store: '■ store',
  custom: '● response to a call',
};

/** `untold`: the number of messages that the nodes did not report. */
export function drawn(count: number, more: number, untold: number): string {
  return `${plural(count, 'message')} shown, ${more} more in flight, ${leftOut(untold)}`;
}

export function noneDrawn(count: number, untold: number): string {
  return `${plural(count, 'message')} in flight, none shown, ${leftOut(untold)}`;
}

function leftOut(untold: number): string {
  return `${formatCount(untold)} not reported by the nodes`;
}
