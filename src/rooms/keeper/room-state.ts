import type { Diagnosis, Phase } from '../library/index.ts';
import { NEWER_GUEST } from '../library/keep.ts';
import { redact } from '../library/keep.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { RoomActions } from './page/page-actions.ts';

// The states and messages that `tabraft keep` prints for its rooms. The command runs a *keeper*: a browser that stays
// open, and that should have all votes of its rooms. *Actions* are versioned functions of the app, which the keeper's
// page must run.

/** docs/keepers.md explains each state. Only `ready` is healthy. */
export interface KeptState {
  readonly state:
    | Exclude<Phase, 'stopped' | 'closed'>
    | 'no-votes'
    | 'no-actions'
    | 'outdated'
    | 'bad-deploy'
    | 'forked'
    | 'offline'
    | 'lost'
    | 'disk-low'
    | 'disk-full'
    | 'no-backup'
    | 'failed'
    | 'unlisted'
    | 'bad-link';
  readonly message: string | null;
}

/** One line of the output. */
export interface KeptReport {
  /** `error` is not a room state. It marks an error in the app, which the health check ignores. */
  readonly state: KeptState['state'] | 'error';
  readonly message: string | null;
  /** When the state began. */
  readonly time: string;
  /** The room's id, or null if its line in the links file has no usable link. */
  readonly room: string | null;
  /** The room's line in the links file. */
  readonly line: number;
}

const NO_COPY =
  'This profile has no copy of the room yet. Open the room in its members’ browsers, or use --restore if its keeper’s profile is lost.';
const NO_VOTES = 'The keepers do not have the votes yet. If this persists, reload the members’ tabs.';
const FORKED = 'The room has forked (split brain). Changes on one side do not reach the other.';
const REPLACED = 'This side of the room cannot write, and the members are using another side.';
/**
 * Advises a backup first, because `--forget`, unlike `joinOtherSide()`, neither checks for writes nor saves a rollback.
 */
const MOVE =
  'Run --backup-now, and copy the room’s files out of the backup folder. Then pass this room’s id to --forget, which deletes them, and a member’s link from the other side to --add.';
const MOVE_WITHOUT_DATA =
  'Pass a member’s link from the other side to --add. Once that room is ready, pass this room’s id to --forget, which deletes its backups.';
const JOIN = `This side should join the other one, which may be missing this side’s latest changes. ${MOVE}`;
const DROP = `This side should join the other one, and will lose its own changes. ${MOVE}`;
const STAY =
  'Only this side has new changes, so keep it. Bring its missing voters back, or call startAnew() in a member’s tab on this side.';
export const NO_ACTIONS = 'The room has actions, but the page has not called withActions.';
const MAX_MESSAGE_LENGTH = 500;

/**
 * Turns a page's diagnosis into the room's state. The first problem wins. `roomActions`: whether the room has ever had
 * actions.
 */
export function stateOf(diagnosis: Diagnosis, roomActions: RoomActions = 'none'): KeptState {
  const { phase, message, signaling, members, name, actions } = diagnosis;
  if (phase === 'stopped' || phase === 'closed') return { state: 'failed', message };
  if (diagnosis.isForked) {
    const step = forkStepOf(diagnosis);
    return { state: 'forked', message: step === null ? FORKED : `${FORKED} ${step}` };
  }
  if (signaling === 'none')
    return { state: 'offline', message: 'The app has no signaling server configured.' };
  if (signaling === 'lost') return { state: 'offline', message: 'The signaling server cannot be reached.' };
  if (signaling === 'connecting') return { state: 'starting', message: null };
  if (phase !== 'ready' && diagnosis.hasSuccessor)
    return { state: phase, message: `${REPLACED} ${successorStepOf(diagnosis)}` };
  // A tab without a name is not a member yet, and cannot join without a peer link. The library sets `message` once the
  // tab has had time to find its peers.
  if (phase === 'joining' && name === null && message !== null && diagnosis.links.length === 0)
    return { state: phase, message: NO_COPY };
  if (phase !== 'ready') return { state: phase, message };
  // Each voter must be a keeper, and the room must have recorded this member as one.
  if (members.some((member) => (member.kind === 'voter' || member.name === name) && !member.isKeeper))
    return { state: 'no-votes', message: NO_VOTES };
  if (roomActions === 'some' && actions === null) return { state: 'no-actions', message: NO_ACTIONS };
  // The page has yet to learn whether the room has actions, or which version it needs.
  const isLoading = roomActions === 'some' ? actions?.highestVersion === null : roomActions === 'unknown';
  if (isLoading) return { state: 'starting', message: null };
  const outdated = outdatedMessage(diagnosis);
  if (outdated !== null) return { state: 'outdated', message: outdated };
  // The keeper checks a guest's report itself, so its operator has nothing to do.
  return { state: 'ready', message: message === NEWER_GUEST ? null : message };
}

/**
 * Whether the profile has no replica of the room. A missing member name would not prove that, because a node that
 * cannot load its replica has no name either.
 */
export function hasNoReplica({ phase, node, links }: Diagnosis): boolean {
  return phase === 'joining' && node?.lastIndex === 0 && !links.some(({ channel }) => channel === 'local');
}

/** Like `hasNoReplica`, but false if the page has skipped a corrupt replica, whose vote the room may still need. */
export function isProfileEmpty(diagnosis: Diagnosis): boolean {
  return hasNoReplica(diagnosis) && diagnosis.storage.unreadableReplicas === undefined;
}

/** Translates the library's advice about a fork for a keeper's owner. Other advice keeps the library's message. */
function forkStepOf(diagnosis: Diagnosis): string | null {
  const { advice, phase, fork, message } = diagnosis;
  if (diagnosis.hasSuccessor || advice === 'join-other-side' || advice === 'drop-writes')
    return successorStepOf(diagnosis);
  if (advice === 'dismiss-fork')
    return 'The other side is now offline. If it is no longer needed, call dismissFork() in any member’s tab.';
  // Check the phase too, because during an outage `wait` and `ask-owner` can refer to missing voters instead of the
  // fork.
  if (advice === 'wait' && phase === 'ready')
    return 'Tabs on the other side have been asked to join this one.';
  if (advice === 'ask-owner' && (phase === 'ready' || fork?.kind === 'restored-backup'))
    return 'A restored room is open alongside its original. Delete one of them, with --forget on its keepers, and with deleteCluster() in its members’ browsers.';
  return message;
}

/** The advice for a keeper that could join the other side, whose data may be older. */
function successorStepOf({ advice, node }: Diagnosis): string {
  if (node?.lastIndex === 0) return MOVE_WITHOUT_DATA;
  if (advice === 'join-other-side') return JOIN;
  return advice === 'drop-writes' ? DROP : STAY;
}

/** The message for a page whose actions are older than the room's. Null: they are not, or the page has none. */
export function outdatedMessage({ actions }: Diagnosis): string | null {
  if (actions === null || actions.version >= (actions.highestVersion ?? 0)) return null;
  const versions = `version ${actions.version} of the actions, but the room requires ${actions.highestVersion}`;
  return `The page has ${versions}. Deploy that version or a higher one, even when reverting a deploy.`;
}

/** Shortens an error for a room's message: its first line, without the name of Playwright's call. */
export function causeOf(error: unknown): string {
  const [first = ''] = messageOf(error).split('\n');
  if (/ENOSPC|EDQUOT/.test(first)) return 'The disk is full.';
  return first.replace(/^\w+\.\w+: (?:\w*Error: )?/, '');
}

/**
 * Makes a string safe for the log or a command's output: one short line without control characters. Errors of
 * Playwright and of the app may quote links, so `redact` cuts each URL down to its origin. The next steps remove this
 * room's secret, and that of any member's (`c=`) or guest's (`g=`) link, even URL-encoded.
 */
export function withoutSecrets(text: string, secret: string): string {
  return redact(text)
    .replaceAll(secret, '…')
    .replaceAll(/((?:\b|%23)[cg](?:=|%3D))[\w.-]{16,}/gi, '$1…')
    .replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, ' ')
    .slice(0, MAX_MESSAGE_LENGTH);
}

export function formatReport({ time, room, line, state, message }: KeptReport): string {
  const subject = room === null ? `line ${line}` : `room ${room} (line ${line})`;
  return `${time} ${subject}: ${state}${message === null ? '' : `. ${message}`}`;
}
