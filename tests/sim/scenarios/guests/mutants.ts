import type { Rights } from '../../../../src/rooms/library/index.ts';
import { SharedData } from '../../../../src/tab/data/writes/shared-data.ts';
import { invitationKeyOf } from '../../../../src/rooms/library/guests/protocol/grants.ts';
import { INVITATIONS_PREFIX, NAMES_PREFIX } from '../../../../src/rooms/library/contract/room-keys.ts';
import { Confirmer } from '../../../../src/rooms/library/guests/server/session/confirmer.ts';
import { CallRouter } from '../../../../src/rooms/library/guests/server/call-router.ts';
import { ChannelGate } from '../../../../src/rooms/library/guests/server/channel-gate.ts';
import { ChannelHandler } from '../../../../src/rooms/library/guests/server/session/channel-handler.ts';
import { GuestDirectory } from '../../../../src/rooms/library/guests/server/guest-directory.ts';
import { LeftoverCollector } from '../../../../src/rooms/library/guests/server/leftovers.ts';
import { GuestServer } from '../../../../src/rooms/library/guests/server/guest-server.ts';
import {
  GuestSession,
  type GuestConnection,
} from '../../../../src/rooms/library/guests/server/session/guest-session.ts';
import type { StreamOwner } from '../../../../src/rooms/library/guests/protocol/message-stream.ts';
import type { TopicRequest } from '../../../../src/rooms/library/guests/protocol/messages.ts';
import {
  CHANNEL_TOPIC,
  decodePacket,
  type EncodedPacket,
} from '../../../../src/rooms/library/topics/channel-packet.ts';
import { Permit, type Want } from '../../../../src/rooms/library/guests/protocol/rights.ts';
import { ActionsReport } from '../../../../src/rooms/library/seam/actions-report.ts';
import { Forks } from '../../../../src/rooms/library/successors/forks.ts';
import { GUESTS, RESERVED } from '../../../../src/core/kv/reserved.ts';
import type { ItemView } from '../../../../src/node/contract/item-view.ts';
import { withoutOverlaps } from '../../../../src/node/contract/scope-index.ts';
import { patch, type TabMutant } from '../tabs/patch.ts';
import { RECEIPT_MUTANTS, TRIAL_MUTANTS } from './action-mutants.ts';
import { MOVE_MUTANTS } from './move-mutants.ts';

/** Makes every permit also allow the requests that `accepts` matches. */
function allowing(accepts: (want: Want, allows: Permit['allows']) => boolean): TabMutant['patchTabs'] {
  return patch(Permit.prototype, 'allows', (allows) => (want) => allows(want) || accepts(want, allows));
}

/** Returns a patch that lets a guest read extra prefixes. It affects the checks in both the member's page and node. */
function readingAlso(prefixesOf: (rights: Rights) => string[]): TabMutant['patchTabs'] {
  return patch(GuestSession.prototype, 'handle', (handle, { permit }) => (request) => {
    const more = prefixesOf(Reflect.get(permit, 'rights') as Rights).map((prefix) => ({ prefix, since: 0 }));
    Object.assign(permit.readable, { scopes: withoutOverlaps([...permit.readable.scopes, ...more]) });
    handle(request);
  });
}

/** The invitations that an executor has read, by their keys. */
const lastSeen = new Map<string, ItemView>();

const connectionOf = (session: object): GuestConnection =>
  Reflect.get(session, 'connection') as GuestConnection;
const sessionOf = (handler: object): GuestSession<unknown> =>
  Reflect.get(handler, 'session') as GuestSession<unknown>;

/** Runs `work` while the permit allows everything. */
function unchecked(permit: Permit, work: () => void): void {
  permit.allows = () => true;
  try {
    work();
  } finally {
    Reflect.deleteProperty(permit, 'allows');
  }
}

/** The sessions that `believeSenders` has changed. */
const believing = new WeakSet<object>();

/**
 * Makes a session trust the sender id that a guest claims. It reads the id from the raw message, because the parser
 * drops it.
 */
function believeSenders(session: GuestSession<unknown>): void {
  if (believing.has(session)) return;
  believing.add(session);
  const { grant } = session;
  const owner = Reflect.get(connectionOf(session).stream, 'owner') as StreamOwner;
  const onMessage = owner.onMessage.bind(owner);
  owner.onMessage = (message) => {
    const { type, body } = message as TopicRequest;
    if (type === CHANNEL_TOPIC)
      Reflect.set(session, 'grant', { ...grant, guest: decodePacket(body as EncodedPacket).from });
    try {
      onMessage(message);
    } finally {
      Reflect.set(session, 'grant', grant);
    }
  };
}

const BUGS: readonly TabMutant[] = [
  {
    name: 'guest-reads-neighbours',
    breaks: 'no hidden key reaches a guest',
    bug: 'a read permission ignores the last character of its prefix',
    patchTabs: allowing(
      (want, allows) => 'key' in want && allows({ prefix: `${want.key.replace(/[.0]$/, '')}/` }),
    ),
  },
  {
    name: 'guest-range-runs-on',
    breaks: 'no hidden key reaches a guest',
    bug: 'only the start of a range is checked against the permissions',
    patchTabs: allowing((want, allows) => 'range' in want && allows({ key: want.range.from })),
  },
  {
    name: 'guest-watch-unfiltered',
    breaks: 'no hidden key reaches a guest',
    bug: 'a presence watch also includes the stored keys under its name',
    patchTabs: readingAlso(({ presence }) => presence.map((name) => `${name}/`)),
  },
  {
    name: 'guest-replays-older-values',
    breaks: 'no hidden key reaches a guest',
    bug: 'a guest’s watch replays the changes from before its invitation',
    patchTabs: patch(GuestSession.prototype, 'handle', (handle, { permit }) => (request) => {
      for (const scope of permit.readable.scopes) Object.assign(scope, { since: 0 });
      handle(request);
    }),
  },
  {
    name: 'guest-reads-others',
    breaks: 'a guest reads its own keys, and those of no other guest',
    bug: 'a guest’s permission to read its own keys covers the keys of all guests',
    patchTabs: readingAlso(({ readOwn = [] }) => readOwn.map((prefix) => `${prefix}guest-`)),
  },
  {
    name: 'guest-reads-reserved',
    breaks: 'no secret reaches a guest',
    bug: 'a guest may watch the keys of the invitations',
    patchTabs: allowing((want) =>
      'prefix' in want ? want.prefix === RESERVED : 'key' in want && want.key.startsWith(GUESTS),
    ),
  },
  {
    name: 'guest-runs-any-action',
    breaks: 'no forbidden action takes effect',
    bug: 'the member does not check the name of an action',
    patchTabs: allowing((want) => 'action' in want),
  },
  {
    name: 'guest-joins-any-presence',
    breaks: 'a guest uses only its presences',
    bug: 'the member does not check the name of a presence',
    patchTabs: allowing((want) => 'presence' in want),
  },
  {
    name: 'guest-sends-anywhere',
    breaks: 'a guest uses only its channels',
    bug: 'the member does not check the channel on which a guest sends',
    patchTabs: patch(ChannelHandler.prototype, 'fromGuest', (fromGuest, handler) => (value) => {
      unchecked(sessionOf(handler).permit, () => fromGuest(value));
    }),
  },
  {
    name: 'guest-hears-all',
    breaks: 'a guest uses only its channels',
    bug: 'the member forwards all channels to its guests',
    patchTabs: patch(ChannelHandler.prototype, 'toGuest', (toGuest, handler) => (packet) => {
      unchecked(sessionOf(handler).permit, () => toGuest(packet));
    }),
  },
  {
    name: 'channel-ignores-grant',
    breaks: 'a revocation is final',
    bug: 'the member forwards channel values until it has disconnected a revoked guest (tabraft 0.3.0 to 0.7.0)',
    patchTabs: patch(ChannelHandler.prototype, 'toGuest', (toGuest, handler) => (packet) => {
      const { member } = sessionOf(handler);
      member.isGranted = () => true;
      toGuest(packet);
      Reflect.deleteProperty(member, 'isGranted');
    }),
  },
  {
    name: 'channel-overtakes-revocation',
    breaks: 'a revocation is final',
    bug: 'a member forwards a channel value before it has the revocations that the sender knew of',
    patchTabs: patch(ChannelGate.prototype, 'grantsRevision', () => () => 0),
  },
  {
    name: 'guest-names-sender',
    breaks: 'a guest keeps its id, and nobody else has it',
    bug: 'the member trusts the sender that a guest claims on a channel',
    patchTabs: patch(GuestSession.prototype, 'handle', (handle, session) => (request) => {
      believeSenders(session);
      handle(request);
    }),
  },
  {
    name: 'guest-reads-locally',
    breaks: 'the reads of a guest are linearizable',
    bug: 'the member serves guests’ reads from its local replica',
    patchTabs: patch(
      GuestSession.prototype,
      'handle',
      (handle) => (request) => handle(request.type === 'read' ? { ...request, isLocal: true } : request),
    ),
  },
  {
    name: 'guest-opening-per-member',
    breaks: 'the actions of a guest take effect once, in order',
    bug: 'each member forwards a guest’s actions under a different caller id',
    patchTabs: patch(CallRouter.prototype, 'forward', (forward, { topics }) => (request) => {
      forward({ ...request, opening: `${request.opening}${topics.page}` });
    }),
  },
  {
    name: 'guest-send-unconfirmed',
    breaks: 'a revocation is final',
    bug: 'the member sends data without confirming the invitation, and disconnects only when it learns of the revocation',
    patchTabs: patch(GuestSession.prototype, 'send', (_, session) => (message) => {
      connectionOf(session).stream.send(message);
      return session.drained();
    }),
  },
  {
    name: 'executor-trusts-member',
    breaks: 'a revocation is final',
    bug: 'the executor runs the calls that a member has forwarded, even after the revocation',
    patchTabs: patch(GuestServer.prototype, 'readGrant', (readGrant) => (grant, source) => {
      const item = async (key: string): Promise<ItemView | undefined> => {
        const found = await source.item(key);
        if (key !== invitationKeyOf(grant.invitation)) return found;
        if (found !== undefined) lastSeen.set(key, found);
        return lastSeen.get(key);
      };
      return readGrant(grant, { item, range: (range) => source.range(range) });
    }),
  },
  {
    name: 'executor-ignores-expiry',
    breaks: 'an invitation ends when it expires',
    bug: 'the executor does not compare the expiry with the time of the action',
    patchTabs: patch(GuestServer.prototype, 'readGrant', (readGrant) => async (...given) => {
      const invitationAt = await readGrant(...given);
      return () => invitationAt(0);
    }),
  },
  {
    name: 'guest-removal-unread',
    breaks: 'a removed guest stays out',
    bug: 'a member does not check whether a guest was removed',
    patchTabs: patch(SharedData.prototype, 'items', (items) => async (...given) => {
      return (await items(...given)).filter(
        ({ key }) => !key.startsWith(INVITATIONS_PREFIX) || !key.includes('/guest-'),
      );
    }),
  },
  {
    name: 'guest-outlives-expiry',
    breaks: 'an invitation ends when it expires',
    bug: 'a member checks the expiry only when a guest connects',
    patchTabs: patch(Confirmer.prototype, 'confirm', (confirm, confirmer) => (grant) => {
      Object.assign(Reflect.get(confirmer, 'deps') as object, { now: () => 0 });
      return confirm(grant);
    }),
  },
  {
    name: 'guest-views-stay-behind',
    breaks: 'an invited guest is served',
    bug: 'a member ignores the watches that a guest brings from another member',
    patchTabs: patch(GuestSession.prototype, 'handle', (handle) => (request) => {
      if (request.type !== 'watch' || request.from === undefined || request.also) handle(request);
    }),
  },
  {
    name: 'guests-stay-behind-in-fork',
    breaks: 'a live successor gets the guests',
    bug: 'a cluster keeps serving its guests while a successor is running',
    patchTabs: patch(Forks.prototype, 'sendsGuestsOn', () => () => false),
  },
  {
    name: 'guests-not-warned',
    breaks: 'hosts and guests are told the problems of their room',
    bug: 'a member does not report problems to its guests',
    patchTabs: patch(GuestServer.prototype, 'setProblems', () => () => undefined),
  },
  {
    name: 'outdated-in-silence',
    breaks: 'hosts and guests are told the problems of their room',
    bug: 'the status does not mention outdated actions',
    patchTabs: patch(ActionsReport.prototype, 'setHealth', () => () => undefined),
  },
  {
    name: 'sweep-takes-new-name',
    breaks: 'a name has one link',
    bug: 'the sweep after a revocation deletes a name that a new invitation has taken meanwhile',
    patchTabs: patch(SharedData.prototype, 'commit', (commit) => (instructions, ...rest) => {
      const isSweep = instructions.some((each) => each.op === 'SET' && each.val === null);
      const kept = instructions.filter(
        ({ op, key }) => !isSweep || op === 'SET' || !key.startsWith(NAMES_PREFIX),
      );
      return commit(kept, ...rest);
    }),
  },
  {
    name: 'never-sweeps',
    breaks: 'a revoked invitation leaves no keys',
    bug: 'the names and receipts of revoked invitations are never deleted',
    patchTabs: patch(LeftoverCollector.prototype, 'review', () => () => undefined),
  },
  {
    name: 'guests-not-announced',
    breaks: 'the list of invitations and guests is true',
    bug: 'a member lists only the guests that it serves itself',
    patchTabs: patch(GuestDirectory.prototype, 'announce', () => () => 'done'),
  },
];

export const GUEST_MUTANTS = [...BUGS, ...RECEIPT_MUTANTS, ...TRIAL_MUTANTS, ...MOVE_MUTANTS].map((bug) => ({
  ...bug,
  runs: 'guests' as const,
}));
