// The frame of the page. The first paint loads this file, so the banners have their own.

import { plural, capitalized } from './format.ts';
import type { PageCommand } from '../model/commands.ts';
import { roles } from './model.ts';
import type { PageView } from '../model/view.ts';

// Player

export function lessonNotLoaded(reason: string): string {
  return `Could not load the lesson: ${reason}. Reload the page.`;
}

export function otherRuns(name: string): string {
  return `${name}’s tab is already running a test or lesson. Only one can run at a time.`;
}

// Announcer

export const subject = 'Elections and faults';
export const noLeader = 'There is no leader.';
export const noRules = 'All fault rules are cleared.';

export function leads(leader: string, term: number): string {
  return `${leader} is the leader in term ${term}.`;
}

export function rules(count: number): string {
  return `${plural(count, 'fault rule')} active.`;
}

// App

export const starting = 'Starting: reading the configuration and opening this tab’s storage…';
export const eventGone =
  'That event is no longer in memory. Export the trace and open it with npm run monitor.';
export const skip = 'Skip to content';
export const reading = 'Collecting traces…';
export const saved = 'Trace saved.';

export function notLoaded(problem: string): string {
  return `Could not load part of the page: ${problem}. Reload the page.`;
}

export function notPresented(problem: string): string {
  return `Could not start the presentation: ${problem}. Reload the page.`;
}

export function notExported(problem: string): string {
  return `Export failed: ${problem}`;
}

/** Shown above a section that is about Raft, while another algorithm is selected. */
export const lacksRaft =
  'This panel needs the built-in Raft, and this simulated run has only your algorithm.';
export const showsRaft = {
  abd: 'This panel shows Raft, not ABD. Both run in the same tabs.',
  custom: 'This panel shows Raft, not your algorithm. Both run in the same tabs.',
};

// Fatal error

export const noHarm = 'No data was changed.';
export const reload = 'Reload';
export const openWithoutLink = 'Open without the link';

export const correct = 'Fix the problem above and reload.';
export const correctLink =
  'Fix the problem above and reload. If the link is invalid, ask for it again, or open this page ' +
  'without the link to use your own cluster.';

// Footer

/** The page replaces `{version}`. */
export const release = 'tabraft {version}';
export const signaling = 'Signaling';
export const offlineUse = 'Offline use';
export const nothingLost = 'Nothing rejected or lost';

export const preparing = 'preparing';
export const ready = 'ready';
export const impossible = 'unavailable';

// Header

export const views = 'Views';
export const shown = ', shown';
export const present = 'Present';
export const startOver = 'Start over';
export const menu = 'Menu';

export const kind = 'Cluster type';
export const real = 'Real tabs';
export const simulated = 'Simulated';

// Own node

export const state = 'Cluster state';
export const thisNodeIs = 'This node is';
export const noName = 'not named yet';

// Page actions

export const waitingToReload = 'Waiting for pending operations before reloading…';

export function groupsFormed(count: number): string {
  return `${plural(count, 'group')} formed.`;
}

export function noClass(reason: string): string {
  return `Could not open a class: ${reason}`;
}

export function noStory(reason: string): string {
  return `Could not explain the outcome: ${reason}`;
}

export function noTest(name: string, reason: string): string {
  return `Could not run ${name}: ${reason}`;
}

export function running(command: PageCommand): string {
  return `${nameOf(command)}…`;
}

export function failed(command: PageCommand, reason: string): string {
  return `${nameOf(command)}: ${reason}`;
}

/** Display names for commands whose `kind` is not suitable as one. */
const NAMES: Readonly<Partial<Record<PageCommand['kind'], string>>> = {
  lead: 'make leader',
  promote: 'make voter',
  'clear-all-rules': 'heal',
  'clear-rule': 'heal',
};

function nameOf(command: PageCommand): string {
  if (command.kind === 'preset') return [capitalized(command.preset), ...command.names].join(' ');
  const verb = capitalized(NAMES[command.kind] ?? command.kind.replaceAll('-', ' '));
  return 'name' in command ? `${verb} ${command.name ?? 'this node'}` : verb;
}

// Report bar

export const lastCommand = 'Last command';
export const dismiss = 'Dismiss';

// Section nav

export const places = 'Sections';

// Split vote

export const noSplitVote = 'A split vote needs a leader and two other voters.';

// Status

/** The state in a sentence. It changes only with phase, role and leader, so that screen readers can announce it. */
export function statusText({ phase, paused, status }: PageView, hearsNoLeader: boolean): string {
  const { name, role, leader } = status;
  if (phase === 'removed') return 'Removed: the cluster continues without this tab';
  if (phase === 'crashed') return 'Crashed: this node is down until you restart it';
  if (phase === 'stopped') return 'Stopped: this node is not running';
  if (paused) return 'Paused: this node is suspended until you resume it';
  if (phase === 'starting') return 'Starting';
  if (phase === 'joining') return 'Joining the cluster';
  if (phase === 'alone') return 'Alone: this tab is the leader and only member';
  if (role === 'candidate') return 'Election: this tab is requesting votes or pre-votes';
  if (hearsNoLeader) return 'No Raft leader: this tab is waiting for one';
  if (phase === 'no-quorum') return `No quorum: ${roles[role].toLowerCase()} without a majority`;
  if (role === 'leader') return 'Ready: this tab is the leader';
  const part = role === 'learner' ? 'is a learner' : role === 'observer' ? 'is an observer' : 'is a follower';
  return leader === null || leader === name
    ? `This tab ${part}`
    : `Ready: ${leader} is the leader, this tab ${part}`;
}

/** The document's title, such as `A · leader · tabraft`. */
export const builtInRaft = 'Built-in Raft.';

/** The built-in Raft's role is left out while the page shows the user's module. */
export function documentTitle({ paused, status }: PageView, showsModule = false): string {
  const role = status.role === 'stopped' ? status.role : paused ? 'paused' : showsModule ? null : status.role;
  return [status.name, role, 'tabraft'].filter((part) => part !== null).join(' · ');
}

// Theme switch

export const theme = 'Theme';

export const system = 'System';
export const asSystem = 'Use the system setting';
export const light = 'Light';
export const alwaysLight = 'Always light';
export const dark = 'Dark';
export const alwaysDark = 'Always dark';

// Operation records

export const reloaded = 'The tab was reloaded before the response arrived.';
export const onlyMembers = 'This tab cannot be cut off because it is not a member.';
