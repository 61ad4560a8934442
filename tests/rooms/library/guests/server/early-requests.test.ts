import { expect, it } from 'vitest';
import { parseGuestLink } from '../../../../../src/rooms/library/api/guest-link.ts';
import { rawGuest } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const READ = { type: 'read', id: 1, of: 'key', isLocal: true };
const WATCH = { type: 'watch', id: 1, scope: { key: 'key' } };

it.each([
  { what: 'a read after its revocation', early: [READ], isRevoked: true, gets: ['refused'] },
  { what: 'seventeen reads', early: Array.from({ length: 17 }, () => READ), gets: [] },
  { what: 'a long read', early: [{ ...READ, of: 'k'.repeat(1000) }], gets: [] },
  { what: 'a write', early: [{ type: 'presence', id: 1, name: 'people', text: '1' }], gets: [] },
  { what: 'one watch twice', early: [WATCH, WATCH], gets: ['welcome'] },
])('a guest that sends $what with its hello gets no data and is disconnected', ({ early, isRevoked, gets }) =>
  inTabs(
    async (tabs) => {
      // The admission needs another voter, so all requests arrive before its end.
      const [{ cluster }] = await tabs.openThree();
      const link = await cluster.invite({ read: [''], presence: ['people'] });
      if (isRevoked === true) await cluster.revoke(link);
      const { stream, received } = await rawGuest(tabs, link, null);
      const id = tabs.time.createId();
      stream.send({
        type: 'hello',
        version: 1,
        token: parseGuestLink(link).token,
        secret: id,
        tab: id,
        connection: 1,
      });
      for (const request of early) stream.send(request);
      await tabs.sleep(1000);
      expect([received.map(({ type }) => type), stream.isClosed]).toEqual([gets, true]);
    },
    { networkMs: [20, 20] },
  )(),
);
