import type { Diagnosis, Phase } from '../../cluster/index.ts';
import { redact } from '../../cluster/keep.ts';
import { messageOf } from '../../core/common/error-text.ts';

/** docs/keepers.md explains each state. Only `ready` is healthy. */
export interface KeptState {
  readonly state:
    | Exclude<Phase, 'stopped' | 'closed'>
    | 'no-votes'
    | 'outdated'
    | 'forked'
    | 'offline'
    | 'disk-full'
    | 'no-backup'
    | 'failed'
    | 'bad-link';
  readonly message: string | null;
}

/** One line of the output. */
export interface KeptReport extends KeptState {
  /** When the state began. */
  readonly time: string;
  /** Null: the line has no usable link. */
  readonly room: string | null;
  readonly line: number;
}

const NO_COPY =
  'This profile has no copy of the room yet. Open the room in its members’ browsers, or use --restore if its keeper’s profile is lost.';
const STARTED_ANEW =
  'A member has started the room anew. Replace this line by the new member’s link, and restart the keeper.';
const NO_VOTES = 'The keepers do not have the votes yet. If this lasts, reload the members’ tabs.';
const FORKED = 'The room exists twice. Changes in one version do not reach the other.';
const MAX_MESSAGE_LENGTH = 500;

export function stateOf(diagnosis: Diagnosis): KeptState {
  const { phase, message, signaling, members, name, actions } = diagnosis;
  if (phase === 'stopped' || phase === 'closed') return { state: 'failed', message };
  if (diagnosis.isForked) return { state: 'forked', message: FORKED };
  if (signaling === 'none') return { state: 'offline', message: 'The app names no signaling server.' };
  if (signaling === 'lost') return { state: 'offline', message: 'The signaling server cannot be reached.' };
  if (signaling === 'connecting') return { state: 'starting', message: null };
  if (phase !== 'ready' && diagnosis.hasSuccessor) return { state: phase, message: STARTED_ANEW };
  if (phase === 'joining' && name === null && message !== null && diagnosis.links.length === 0)
    return { state: phase, message: NO_COPY };
  if (phase !== 'ready') return { state: phase, message };
  if (members.some((member) => (member.kind === 'voter' || member.name === name) && !member.isKeeper))
    return { state: 'no-votes', message: NO_VOTES };
  if (actions !== null && actions.version < (actions.highestVersion ?? 0)) {
    const versions = `version ${actions.version} of the actions, and the room needs ${actions.highestVersion}`;
    return { state: 'outdated', message: `The page has ${versions}.` };
  }
  return { state: 'ready', message };
}

/** The first line of an error, without the name of Playwright's call. */
export function causeOf(error: unknown): string {
  const [first = ''] = messageOf(error).split('\n');
  if (/ENOSPC|EDQUOT/.test(first)) return 'The disk is full.';
  return first.replace(/^\w+\.\w+: (?:\w*Error: )?/, '');
}

/** Makes a text fit for the log. The errors of Playwright and of the app may quote links. */
export function withoutSecrets(text: string, secret: string): string {
  return redact(text)
    .replaceAll(secret, '…')
    .replaceAll(/\b([cg]=)[\w-]{16,}/g, '$1…')
    .replaceAll(/\p{Cc}+/gu, ' ')
    .slice(0, MAX_MESSAGE_LENGTH);
}

export function formatReport({ time, room, line, state, message }: KeptReport): string {
  const subject = room === null ? `line ${line}` : `room ${room} (line ${line})`;
  return `${time} ${subject}: ${state}${message === null ? '' : `. ${message}`}`;
}
