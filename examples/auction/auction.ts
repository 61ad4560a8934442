import { withActions } from 'tabraft/actions';
import { createHooks } from 'tabraft/guest/react';
import { z } from 'zod';
import { actions, BidSchema, NEW_SALE, schemas } from './rules.ts';

export const REACTIONS = ['😍', '😮', '😂', '😭'] as const;

/** A bid waits for a host who is away. A host's own call must not open a lot minutes later. */
const GUEST_TIMEOUT_MS = 5 * 60_000;
const HOST_TIMEOUT_MS = 30_000;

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
  actions: (room) =>
    withActions(room, {
      version: 2,
      actions,
      // A guest can send any arguments, so `bid` has a schema for them.
      args: { bid: [BidSchema] },
      timeoutMs: room.self.isGuest ? GUEST_TIMEOUT_MS : HOST_TIMEOUT_MS,
    }),
});

export function useSale() {
  return auction.useKey('sale').value ?? NEW_SALE;
}
