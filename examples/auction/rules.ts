/** What the auction stores, who may do what, and the actions that change it. */

import type { Json } from 'tabraft';
import type { ActionScope } from 'tabraft/actions';
import { z } from 'zod';

export const LOTS = [
  { icon: '♞', title: 'Ebony knight' },
  { icon: '☎', title: 'Bakelite telephone' },
  { icon: '⚓', title: 'Ship’s anchor' },
  { icon: '♛', title: 'Crown, barely worn' },
];

export const COUNTDOWN_MS = 15_000;
/** A timer that is later than this has waited for the end of an outage. */
const MAX_LATE_MS = 2000;

/** The rights of each kind of guest. None may read the sealed bid of another, or run any action but `bid`. */
export const RIGHTS = {
  Bidders: {
    read: ['sale'],
    readOwn: LOTS.map((_, lot) => bidKey(lot, '')),
    actions: ['bid'],
    channels: ['reactions'],
    presence: ['people'],
  },
  Projector: { read: ['sale'], channels: ['reactions'] },
};

const NameSchema = z.string().trim().min(1).max(20);

export const BidSchema = z.object({
  lot: z.int(),
  name: NameSchema,
  price: z.int().min(1).max(999_999),
});

/** What everybody may know. */
const SaleSchema = z.object({
  /** The best bid of each lot that is over. Null: it got none. So the length is the index of the current lot. */
  winners: z.array(BidSchema.nullable()),
  /** How many bids the current lot has. */
  bids: z.int(),
  /** Null: the current lot is not open yet. */
  endsAt: z.number().nullable(),
});

export const schemas = {
  sale: SaleSchema,
  'sealed/': BidSchema.extend({ at: z.number() }),
  'people/': NameSchema,
};

export type Bid = z.output<typeof BidSchema>;
type Sale = z.output<typeof SaleSchema>;
type Tx = ActionScope<Json, typeof schemas>;

export const NEW_SALE: Sale = { winners: [], bids: 0, endsAt: null };

async function readSale(tx: Tx): Promise<Sale> {
  const entry = await tx.get('sale');
  return entry?.value ?? NEW_SALE;
}

/** Each bidder has one key for a lot, so a new bid replaces their last one. */
export function bidKey(lot: number, bidder: string) {
  return `sealed/${lot}/${bidder}` as const;
}

async function readBids(tx: Tx, lot: number) {
  const entries = await tx.entries({ prefix: bidKey(lot, '') });
  return entries.map(({ value }) => value);
}

function startCountdown(tx: Tx, sale: Sale): void {
  const endsAt = tx.now + COUNTDOWN_MS;
  tx.put('sale', { ...sale, endsAt });
  // A timer is stored with the data, so it also fires if this tab is gone by then.
  tx.schedule('hammer', { action: 'close', at: endsAt });
}

// Actions run one after the other, in a host's tab. So they can read the bids that their caller may not.
export const actions = {
  async open(tx: Tx) {
    const sale = await readSale(tx);
    const isOpen = sale.endsAt !== null;
    if (isOpen || sale.winners.length >= LOTS.length) return;
    startCountdown(tx, sale);
  },

  async bid(tx: Tx, bid: Bid) {
    const sale = await readSale(tx);
    if (sale.endsAt === null || bid.lot !== sale.winners.length) throw new Error('This lot is not open.');
    // A guest cannot choose `tx.caller`, so it cannot replace the bid of another.
    const key = bidKey(bid.lot, tx.caller);
    const earlier = await tx.get(key);
    // The earlier bid wins a tie, so sealing the same price again keeps its time.
    const at = earlier?.value.price === bid.price ? earlier.value.at : tx.arrivedAt;
    tx.put(key, { ...bid, at });
    const bids = await readBids(tx, bid.lot);
    tx.put('sale', { ...sale, bids: bids.length });
  },

  /** Takes back the bid of a guest whom a host has thrown out. */
  async strike(tx: Tx, bidder: string) {
    const sale = await readSale(tx);
    const bid = await tx.get(bidKey(sale.winners.length, bidder));
    if (bid === null) return;
    tx.delete(bid.key);
    tx.put('sale', { ...sale, bids: sale.bids - 1 });
  },

  async close(tx: Tx) {
    if (tx.timer === null) throw new Error('Only the timer can close a lot.');
    const sale = await readSale(tx);
    if (tx.now - tx.arrivedAt > MAX_LATE_MS) {
      // No bid can arrive during an outage, so the bidders get another countdown.
      startCountdown(tx, sale);
      return;
    }
    const { winners } = sale;
    const bids = await readBids(tx, winners.length);
    // The highest price wins. Of equal prices, the earlier bid does.
    const best = bids.sort((a, b) => b.price - a.price || a.at - b.at).at(0);
    const winner = best === undefined ? null : { lot: best.lot, name: best.name, price: best.price };
    tx.put('sale', { ...NEW_SALE, winners: [...winners, winner] });
  },
};
