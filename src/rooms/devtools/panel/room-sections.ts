/** The read-only sections that describe the room. */

import { html, nothing, type TemplateResult } from 'lit';
import { roles } from '../../../lab/texts/model.ts';
import type { PathKind } from '../../library/inspect.ts';
import type { FailedCalls } from '../room/failed-calls.ts';
import { guestsIn, membersIn, type GuestRow, type MemberRow } from '../room/peers.ts';
import { Poll } from '../room/poll.ts';
import type { GuestTarget, MemberTarget } from '../room/target.ts';
import { readTimers } from '../room/timers.ts';
import { button, code, mark, notice, table, type Section } from './parts.ts';

const PATHS: Record<PathKind, string> = {
  direct: 'WebRTC, direct',
  turn: 'WebRTC, through TURN',
  server: 'Signaling server’s relay',
  local: 'Within this browser',
};

/** Creates a section that reads its content periodically while it is visible. */
function polled(
  title: string,
  { seam }: MemberTarget,
  update: () => void,
  read: (signal: AbortSignal) => Promise<TemplateResult>,
): Section {
  let poll: Poll<TemplateResult> | null = null;
  return {
    title,
    render() {
      poll ??= new Poll(seam.clock, read, update);
      const content = poll.error === null ? poll.value : notice('bad', poll.error);
      return html`<div class="page">${content ?? html`<p class="soft">Loading…</p>`}</div>`;
    },
    pause() {
      poll?.close();
      poll = null;
    },
  };
}

export function peersSection(target: MemberTarget, update: () => void): Section {
  const { room } = target;
  // Bypass the instance's method, so that the panel's reads never appear among the app's failed calls.
  const methods = Object.getPrototypeOf(room) as typeof room;
  return polled('Peers', target, update, async () => {
    const [diagnosis, invitations] = await Promise.all([
      room.diagnose(),
      methods.invitations.call(room, { consistency: 'local' }).catch(() => null),
    ]);
    const others = diagnosis.links
      .filter(({ name }) => name === null)
      .map(({ peer, path, state }) => [code(peer), path === null ? state : PATHS[path]]);
    const guests = guestsIn(target, invitations ?? []).map(guestCells);
    return html`
      ${table('Members', ['Name', 'Role', 'Path from this tab', 'Round trip'], membersIn(diagnosis).map(memberCells))}
      ${others.length > 0 ? table('Joining tabs and observers', ['Page', 'Path from this tab'], others) : nothing}
      ${table('Guests', ['ID', 'Invitation', 'Path'], guests, invitations === null ? 'This tab cannot read its invitations now.' : 'No guest is connected.')}
      <p class="soft">Room ${code(room.roomId)} · signaling server: ${diagnosis.signaling}</p>
    `;
  });
}

function memberCells(member: MemberRow): unknown[] {
  const { name, kind, isSelf, isLeader, isKeeper, isExecutor, reachable, link } = member;
  const voterRole = isLeader ? 'leader' : 'follower';
  const role = kind === 'voter' ? voterRole : 'learner';
  const duties = `${isKeeper ? ', keeper' : ''}${isExecutor ? ', runs actions' : ''}`;
  const roundTripMs = reachable ? (link?.roundTripMs ?? null) : null;
  return [
    html`<strong>${name}</strong>${isSelf ? ' (this tab)' : ''}`,
    mark(role, roles[role] + duties),
    isSelf ? '–' : pathTo(member),
    roundTripMs === null ? '–' : `${Math.round(roundTripMs)} ms`,
  ];
}

function pathTo({ reachable, link }: MemberRow): TemplateResult {
  if (!reachable) return mark('unreachable', 'Unreachable', 'bad');
  return mark('reachable', link?.path ? PATHS[link.path] : 'Through other members');
}

function guestCells({ id, invitation, paths, tabsElsewhere }: GuestRow): unknown[] {
  const tabs = [
    ...paths.map((path) => PATHS[path]),
    ...Array<string>(tabsElsewhere).fill('Through another member'),
  ];
  return [code(id), invitation, tabs.join('; ')];
}

export function locksSection(target: MemberTarget, update: () => void): Section {
  const { room } = target;
  return polled('Locks', target, update, async () => {
    if (!room.status.hasQuorum)
      return notice('calm', 'Locks can be listed only while a majority is reachable.');
    const { held, pending } = await room.locks.query();
    const rows = [
      ...held.map((lock) => ({ ...lock, state: 'Held' })),
      ...pending.map((lock) => ({ ...lock, state: 'Waiting' })),
    ]
      .sort((one, other) => one.name.localeCompare(other.name))
      .map(({ name, state, mode, clientId }) => [code(name), state, mode, clientId]);
    return table('Locks', ['Name', 'State', 'Mode', 'Client ID'], rows, 'No lock is held or requested.');
  });
}

export function timersSection(target: MemberTarget, update: () => void): Section {
  return polled('Timers', target, update, async (signal) => {
    const { count, next, failures, version } = await readTimers(target, signal);
    const now = target.room.now();
    const timers = next.map(({ id, at, invocation: { action, args } }) => [
      code(id),
      code(`${action}(${args.slice(1, -1)})`),
      `${describeWait(at - now)} (${new Date(at).toLocaleString()})`,
    ]);
    const failed = failures.map(({ timer, action, error }) => [code(timer), code(action), error.message]);
    return html`
      ${table('Timers', ['ID', 'Action', 'Due'], timers, 'No timer is scheduled.')}
      ${count > next.length ? html`<p class="soft">${count - next.length} later ones are not shown.</p>` : nothing}
      ${failed.length > 0 ? table('Failed timers', ['ID', 'Action', 'Error'], failed) : nothing}
      <p class="soft">Actions version: ${version ?? 'none'}</p>
    `;
  });
}

const UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;

function describeWait(waitMs: number): string {
  const [unit, unitMs] = UNITS.find(([, ms]) => Math.abs(waitMs) >= 2 * ms) ?? ['second', 1000];
  return new Intl.RelativeTimeFormat('en').format(Math.round(waitMs / unitMs), unit);
}

export function guestSection({ room }: GuestTarget): Section {
  const render = (): TemplateResult => {
    const { path, signaling, invitation } = room.status;
    const connection = [code(room.self.id), path === null ? 'Not connected' : PATHS[path], signaling];
    const options = Object.entries(invitation ?? {}).map(([name, value]) => [
      name,
      code(JSON.stringify(value)),
    ]);
    return html`<div class="page">
      ${table('This guest', ['ID', 'Path', 'Signaling server'], [connection])}
      ${table('Invitation', ['Option', 'Value'], options, 'No member has admitted this guest yet.')}
    </div>`;
  };
  return { title: 'Guest', render };
}

export function failedCallsSection(failed: FailedCalls): Section {
  const render = (): TemplateResult => {
    const rows = failed.calls.map((call) => [
      new Date(call.at).toLocaleTimeString(),
      html`${code(call.call)}${call.guest === null ? nothing : html`<p class="soft">by ${code(call.guest)}</p>`}`,
      code(call.code),
      call.outcome === null
        ? '–'
        : mark(call.outcome, call.outcome, call.outcome === 'failed' ? 'bad' : 'doubt'),
      call.message,
    ]);
    return html`<div class="page calls">
      ${rows.length > 0 ? button('Clear', () => failed.clear()) : nothing}
      ${table('Failed calls', ['Time', 'Call', 'Code', 'Outcome', 'Message'], rows, 'No call has failed in this tab since the panel was mounted or cleared.')}
    </div>`;
  };
  return { title: 'Errors', render };
}
