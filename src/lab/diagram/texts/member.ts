import * as actions from '../../model/texts/actions.ts';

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
