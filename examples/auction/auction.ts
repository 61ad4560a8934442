import { withActions } from 'tabraft/actions';
import { createHooks } from 'tabraft/guest/react';
import { z } from 'zod';

export const LOTS = [
  { icon: '♞', title: 'Ebony knight' },
  { icon: '☎', title: 'Bakelite telephone' },
  { icon: '⚓', title: 'Anchor of a clipper' },
  { icon: '♛', title: 'Crown, barely worn' },
];
export const REACTIONS = ['😍', '😮', '😂', '😭'] as const;
export const COUNTDOWN_MS = 15_000;
export const FIRST = { winners: [], bids: 0, endsAt: null };

/** No guest may read `sealed/`, or run any action but `bid`. */
export const RIGHTS = {
  Bidders: { read: ['sale'], actions: ['bid'], channels: ['reactions'], presence: ['people'] },
  Projector: { read: ['sale'], channels: ['reactions'] },
};

const Name = z.string().trim().min(1).max(20);
const Bid = z.object({ lot: z.int(), name: Name, price: z.int().min(1).max(999_999) });
const schemas = {
  sale: z.object({ winners: z.array(Bid.nullable()), bids: z.int(), endsAt: z.number().nullable() }),
  'sealed/': Bid.extend({ at: z.number() }),
  'people/': Name,
};

export const auction = createHooks({
  // With two browsers, `fixed` leaves the vote with the founder. So the host can always open the room alone.
  options: { app: 'auction', signaling: '/signaling', codec: 'json', quorum: 'fixed', schemas },
  members: () => import('tabraft'), // A guest's page never loads it.
  channels: { reactions: z.enum(REACTIONS) },
  actions: (room) =>
    withActions(room, {
      version: 1,
      args: { bid: [Bid] },
      actions: {
        async open(tx) {
          const sale = (await tx.get('sale'))?.value ?? FIRST;
          if (sale.endsAt !== null || sale.winners.length >= LOTS.length) return;
          tx.put('sale', { ...sale, endsAt: tx.now + COUNTDOWN_MS });
          tx.schedule('hammer', { action: 'close', at: tx.now + COUNTDOWN_MS });
        },
        async bid(tx, bid: z.infer<typeof Bid>) {
          const sale = (await tx.get('sale'))?.value;
          if (!sale?.endsAt || bid.lot !== sale.winners.length) throw new Error('This lot is not open.');
          tx.put(`sealed/${bid.lot}/${tx.caller}`, { ...bid, at: tx.now }); // replaces the caller's last bid
          tx.put('sale', { ...sale, bids: (await tx.entries({ prefix: `sealed/${bid.lot}/` })).length });
          return `You have bid $${bid.price} for lot ${bid.lot + 1}.`;
        },
        async strike(tx, bidder: string) {
          const sale = (await tx.get('sale'))?.value ?? FIRST;
          const bid = await tx.get(`sealed/${sale.winners.length}/${bidder}`);
          if (bid === null) return;
          tx.delete(bid.key);
          tx.put('sale', { ...sale, bids: sale.bids - 1 });
        },
        async close(tx) {
          if (tx.timer === null) throw new Error('Only the clock closes a lot.');
          const { winners } = (await tx.get('sale'))?.value ?? FIRST;
          const bids = (await tx.entries({ prefix: `sealed/${winners.length}/` })).map(({ value }) => value);
          const [best] = bids.sort((a, b) => b.price - a.price || a.at - b.at);
          tx.put('sale', { ...FIRST, winners: [...winners, best ? Bid.parse(best) : null] });
        },
      },
    }),
});
