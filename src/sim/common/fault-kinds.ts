/** The kinds of faults in all runs. */
export const FAULT_KINDS = [
  'isolate',
  'busy-leader',
  'split',
  'bridge',
  'ring',
  'one-way',
  'loss',
  'delay',
  'duplicate',
  'reorder',
  'hold',
  'proxy',
  'crash',
  'flicker',
  'pause',
  'doze',
  'late-question',
  'disk-slow',
  'disk-error',
  'wipe',
  'remove',
  'replace',
  'transfer',
  'campaign',
  'snapshot',
] as const;
/** The kinds of faults in runs with registers. `move-registers` moves them to members other than the voters. */
export const REGISTER_FAULT_KINDS = ['move-registers'] as const;
/** The fault with which many runs end: a voter returns with a newer term than its leader has. */
export const LAST_FAULT_KIND = 'late-return';
/** Links close and reopen, and a greeting from a tab's earlier release arrives late. */
export const LINK_FAULT_KINDS = ['reconnect', 'stale-greeting'] as const;
/** A fault of the `room` profile that temporarily changes the set of voters, often to a single voter. */
export const MOVE_VOTES_KIND = 'move-votes';
/** The kinds of faults in runs of whole tabs. */
export const TAB_FAULT_KINDS = [
  'offline',
  'link-reset',
  'slow-ports',
  'worker-crash',
  'worker-hang',
  'storage-closed',
  'storage-cleared',
  'storage-full',
  'sleep',
  'reload',
  'reopen',
  'restored',
  'close-tab',
  'close-for-good',
  'close-while-joint',
  'close-all',
  'freeze',
  'arrive',
  'leave',
  'bad-goodbyes',
] as const;
/** The faults that make whole tabs switch between direct links and circuits through the signaling server. */
export const PATH_FAULT_KINDS = [
  'direct-blocked',
  'direct-broken',
  'direct-lost',
  'circuit-closed',
  'server-down',
  'direct-late',
  'server-restart',
  'sockets-cut',
] as const;
/** The faults that concern actions and cluster time, in runs of whole tabs. */
export const APP_FAULT_KINDS = ['bad-messages', 'date-set', 'deploy'] as const;
/** A device's date is set back while it sleeps. Runs of whole tabs draw it from a random stream of its own. */
export const HIDDEN_SLEEP_KIND = 'date-back-in-sleep';
/** The faults that change the order of events, in runs of whole tabs. */
export const TIMING_FAULT_KINDS = [
  'burst',
  'overtaken',
  'ports-stalled',
  'watches-stalled',
  'page-blocked',
  'slow-link',
  'socket-cut',
  'leader-closes',
] as const;
/** Only whole-tab runs inject this fault, as part of a series of outages. */
export const SERIES_FAULT_KIND = 'all-offline';
/** The faults that only runs with guests have. */
export const CUT_FAULT_KINDS = ['member-cut', 'guest-cut'] as const;
export const MEETING_FAULT_KINDS = ['sleep-in-call', 'takeover-in-resend'] as const;
/** A member stalls while its guests are busy. Runs with guests draw it from a random stream of its own. */
export const HOST_STALL_KIND = 'host-stall';
export const GUEST_FAULT_KINDS = [...CUT_FAULT_KINDS, ...MEETING_FAULT_KINDS] as const;
export type ScheduledFaultKind =
  | (typeof GUEST_FAULT_KINDS)[number]
  | (typeof APP_FAULT_KINDS)[number]
  | typeof HIDDEN_SLEEP_KIND
  | typeof HOST_STALL_KIND
  | (typeof PATH_FAULT_KINDS)[number]
  | (typeof TIMING_FAULT_KINDS)[number]
  | (typeof TAB_FAULT_KINDS)[number]
  | (typeof FAULT_KINDS)[number]
  | (typeof REGISTER_FAULT_KINDS)[number]
  | (typeof LINK_FAULT_KINDS)[number]
  | typeof MOVE_VOTES_KIND
  | typeof LAST_FAULT_KIND
  | typeof SERIES_FAULT_KIND;

/** The transitions that an aimed fault can target. Runs with actions or guests extend this list. */
export const TAB_TRANSITIONS = ['path-switch', 'time-request', 'start', 'departure'] as const;
export const ACTION_TRANSITIONS = [
  ...TAB_TRANSITIONS,
  'takeover',
  'action-call',
  'action-commit',
  'sweep',
] as const;
export const GUEST_TRANSITIONS = [...ACTION_TRANSITIONS, 'admission'] as const;
export type TabTransition = (typeof GUEST_TRANSITIONS)[number];

/** One fault: its start, its duration and its target. The world maps the number `pick` to members. */
export interface ScheduledFault {
  readonly kind: ScheduledFaultKind;
  readonly atMs: number;
  readonly forMs: number;
  readonly pick: number;
  readonly strength: number;
  /** If set, the fault waits for the first such transition after `atMs`, and hits the tab that makes it. */
  readonly aim?: TabTransition;
  /** The fault strikes the leading node, if there is one. */
  readonly hitsLeader?: true;
}
