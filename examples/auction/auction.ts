import { withActions } from 'tabraft/actions';
import { createHooks } from 'tabraft/guest/react';
import { z } from 'zod';
import { actions, BidSchema, NEW_SALE, schemas } from './rules.ts';

export const REACTIONS = ['😍', '😮', '😂', '😭'] as const;

/** The provider and the hooks of this app, for hosts and guests alike. */
export const auction = createHooks({
  options: {
    app: 'auction',
    signaling: '/signaling',
    codec: 'json',
    // With two browsers, `fixed` leaves the vote with the founder. So the host can always open the room alone.
    quorum: 'fixed',
    schemas,
    // A guest who reloads sees the last state at once, before any host has responded.
    cache: true,
  },
  // Only hosts need the whole library. A guest's page never loads it.
  members: () => import('tabraft'),
  channels: { reactions: z.enum(REACTIONS) },
  // A guest can send any arguments, so `bid` has a schema for them.
  actions: (room) => withActions(room, { version: 1, actions, args: { bid: [BidSchema] } }),
});

export function useSale() {
  return auction.useKey('sale').value ?? NEW_SALE;
}
