import { withActions } from 'tabraft/actions';
import { createHooks } from 'tabraft/react';
import { z } from 'zod';

export const LOTS = [
  { icon: '♞', title: 'Ebony knight' },
  { icon: '☎', title: 'Bakelite telephone' },
  { icon: '⚓', title: 'Anchor of a clipper' },
  { icon: '♛', title: 'Crown, barely worn' },
];
export const REACTIONS = ['😍', '😮', '😂', '😭'] as const;
export const COUNTDOWN_MS = 15_000;
export const FIRST = { lot: 0, price: 0, endsAt: null };

const schemas = {
  sale: z.object({ lot: z.int(), price: z.int(), endsAt: z.number().nullable() }),
  'bid/': z.object({ lot: z.int(), price: z.int().max(999_999), name: z.string().max(20) }),
  'people/': z.string(),
};

export const auction = createHooks({
  options: { app: 'auction', signaling: '/signaling', codec: 'json', quorum: 'dynamic', schemas },
  channels: { reactions: z.enum(REACTIONS) },
  actions: (room) =>
    withActions(room, {
      version: 1,
      actions: {
        async bid(tx, lot: number, price: number, name: string) {
          const sale = (await tx.get('sale'))?.value ?? FIRST;
          if (lot !== sale.lot || lot >= LOTS.length) throw new Error('Too late. The lot is sold.');
          if (price <= sale.price) throw new Error(`Somebody was faster, with $${sale.price}.`);
          const endsAt = tx.now + COUNTDOWN_MS;
          tx.put(`bid/${lot}/${String(price).padStart(6, '0')}`, { lot, price, name });
          tx.put('sale', { lot, price, endsAt });
          tx.schedule('hammer', { action: 'close', at: endsAt }); // replaces the previous bid's timer
          return `You have bid $${price} for lot ${lot + 1}.`;
        },
        async close(tx) {
          tx.put('sale', { ...FIRST, lot: ((await tx.get('sale'))?.value.lot ?? 0) + 1 });
        },
      },
    }),
});
