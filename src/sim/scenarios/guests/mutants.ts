import { Batch } from '../../../actions/executor/batch.ts';
import { SharedData } from '../../../cluster/data/writes/shared-data.ts';
import { INVITATIONS } from '../../../cluster/guests/protocol/grants.ts';
import { Confirmer } from '../../../cluster/guests/server/session/confirmer.ts';
import { GuestServer } from '../../../cluster/guests/server/guest-server.ts';
import { GuestSession } from '../../../cluster/guests/server/session/guest-session.ts';
import type { MessageStream } from '../../../cluster/guests/protocol/message-stream.ts';
import { Permit, type Want } from '../../../cluster/guests/protocol/rights.ts';
import { GUESTS, RESERVED } from '../../../core/kv/reserved.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import { patch, type TabMutant } from '../tabs/patch.ts';

/** The permit also allows what this accepts. */
function allowing(accepts: (want: Want, allows: Permit['allows']) => boolean): TabMutant['patchTabs'] {
  return patch(Permit.prototype, 'allows', (allows) => (want) => allows(want) || accepts(want, allows));
}

/** The invitations that an executor has read, by their ids. */
const lastSeen = new Map<string, ItemView>();

const lineOf = (session: object): MessageStream => Reflect.get(session, 'line') as MessageStream;

const BUGS: readonly TabMutant[] = [
  {
    name: 'guest-reads-neighbours',
    bug: 'a right to read a prefix ignores its last character',
    patchTabs: allowing(
      (want, allows) => 'key' in want && allows({ prefix: `${want.key.replace(/[.0]$/, '')}/` }),
    ),
  },
  {
    name: 'guest-range-runs-on',
    bug: 'only the start of a range must be allowed',
    patchTabs: allowing((want, allows) => 'range' in want && allows({ key: want.range.from })),
  },
  {
    name: 'guest-watch-unfiltered',
    bug: 'the watch of a presence also has the keys further below its name',
    patchTabs: allowing(
      (want, allows) =>
        'key' in want && allows({ presence: want.key.split('/')[0] ?? '' }) && want.key.includes('/'),
    ),
  },
  {
    name: 'guest-reads-reserved',
    bug: 'a guest may watch the keys of the invitations',
    patchTabs: allowing((want) =>
      'prefix' in want ? want.prefix === RESERVED : 'key' in want && want.key.startsWith(GUESTS),
    ),
  },
  {
    name: 'guest-runs-any-action',
    bug: 'the member does not check the name of an action',
    patchTabs: allowing((want) => 'action' in want),
  },
  {
    name: 'guest-joins-any-presence',
    bug: 'the member does not check the name of a presence',
    patchTabs: allowing((want) => 'presence' in want),
  },
  {
    name: 'guest-sends-anywhere',
    bug: 'the member does not check the channel on which a guest sends',
    patchTabs: patch(GuestSession.prototype, 'handle', (handle, { permit }) => (request) => {
      if (request.type === 'channel') permit.allows = () => true;
      try {
        handle(request);
      } finally {
        Reflect.deleteProperty(permit, 'allows');
      }
    }),
  },
  {
    name: 'guest-hears-all',
    bug: 'the member passes all channels on',
    patchTabs: patch(GuestSession.prototype, 'onChannel', (_, session) => (body) => {
      if (body[3] !== session.tab) lineOf(session).send({ type: 'topic', topic: 'channel', body });
    }),
  },
  {
    name: 'guest-names-sender',
    bug: 'the member believes the sender that a guest names on a channel',
    patchTabs: patch(GuestSession.prototype, 'handle', (handle, session) => (request) => {
      const { grant } = session;
      if (request.type === 'channel') Reflect.set(session, 'grant', { ...grant, guest: request.body[1] });
      try {
        handle(request);
      } finally {
        Reflect.set(session, 'grant', grant);
      }
    }),
  },
  {
    name: 'guest-reads-locally',
    bug: 'the member answers the reads of guests from its own copy',
    patchTabs: patch(
      GuestSession.prototype,
      'handle',
      (handle) => (request) => handle(request.type === 'read' ? { ...request, isLocal: true } : request),
    ),
  },
  {
    name: 'guest-opening-per-member',
    bug: 'each member gives the actions of a guest an opening of its own',
    patchTabs: patch(GuestServer.prototype, 'forward', (forward, { topics }) => (request) => {
      forward({ ...request, opening: `${request.opening}${topics.page}` });
    }),
  },
  {
    name: 'guest-send-unconfirmed',
    bug: 'the member sends data without confirming the invitation, and only hangs up when it hears of the revocation',
    patchTabs: patch(GuestSession.prototype, 'send', (_, session) => (message) => {
      lineOf(session).send(message);
      return session.drained();
    }),
  },
  {
    name: 'executor-trusts-member',
    bug: 'the executor runs the calls that a member has passed on, even after the revocation',
    patchTabs: patch(Batch.prototype, 'invitationOf', (invitationOf) => (queue, [stored, removal], now) => {
      const id = queue.grant?.invitation ?? '';
      if (stored) lastSeen.set(id, stored);
      return invitationOf(queue, [lastSeen.get(id), removal], now);
    }),
  },
  {
    name: 'executor-ignores-expiry',
    bug: 'the executor does not compare the expiry with the time of the action',
    patchTabs: patch(
      Batch.prototype,
      'invitationOf',
      (invitationOf) => (queue, items) => invitationOf(queue, items, 0),
    ),
  },
  {
    name: 'guest-removal-unread',
    bug: 'a member does not read whether a guest was removed',
    patchTabs: patch(SharedData.prototype, 'items', (items) => async (...given) => {
      return (await items(...given)).filter(
        ({ key }) => !key.startsWith(INVITATIONS) || !key.includes('/guest-'),
      );
    }),
  },
  {
    name: 'guest-outlives-expiry',
    bug: 'a member checks the expiry only when a guest connects',
    patchTabs: patch(Confirmer.prototype, 'confirm', (confirm, confirmer) => (grant) => {
      Object.assign(Reflect.get(confirmer, 'deps') as object, { now: () => 0 });
      return confirm(grant);
    }),
  },
  {
    name: 'guest-views-stay-behind',
    bug: 'a member ignores the watches that a guest brings from another member',
    patchTabs: patch(GuestSession.prototype, 'handle', (handle) => (request) => {
      if (request.type !== 'watch' || request.from === undefined || request.also) handle(request);
    }),
  },
];

export const GUEST_MUTANTS = BUGS.map((bug) => ({ ...bug, runs: 'guests' as const }));
