import type { Invitation } from 'tabraft';
import { auction, useSale } from './auction.ts';
import { bidKey } from './rules.ts';
import { useTask } from './use-task.ts';

/** The connected guests, and the bidders who have left a bid on the current lot. */
export function GuestList({ invitations }: { invitations: readonly Invitation[] }) {
  const people = auction.usePresence('people').entries;
  const prefix = bidKey(useSale().winners.length, '');
  const bids = auction.useEntries(prefix).entries;

  const names = new Map<string, string>();
  for (const { guests, label } of invitations) {
    for (const { id } of guests) {
      // The key of a guest's entry starts with its id. The projector has no entry.
      const entry = people.find(({ key }) => key.startsWith(`people/${id}`));
      names.set(id, entry?.value ?? label ?? 'Guest');
    }
  }
  for (const { key, value: bid } of bids) {
    const id = key.slice(prefix.length);
    if (!names.has(id)) names.set(id, `${bid.name} (left)`);
  }

  return (
    <ol aria-label="Guests">
      {Array.from(names, ([id, name]) => (
        <GuestRow key={id} id={id} name={name} invitations={invitations} />
      ))}
    </ol>
  );
}

interface GuestRowProps {
  id: string;
  name: string;
  invitations: readonly Invitation[];
}

function GuestRow({ id, name, invitations }: GuestRowProps) {
  const room = auction.useCluster();
  const actions = auction.useActions();
  // A guest who has left is listed under no invitation, and can only be a bidder.
  const invitation =
    invitations.find(({ guests }) => guests.some((guest) => guest.id === id)) ??
    invitations.findLast(({ label }) => label === 'Bidders');

  const remove = useTask(async () => {
    if (!confirm(`Remove ${name}, and any bid of theirs on this lot? This cannot be undone.`)) return;
    // After the revocation the guest cannot bid again, so the bid that is struck is its last.
    if (invitation) await room.revoke(invitation.id, { guest: id });
    await actions.run('strike', id);
  });

  return (
    <li>
      <bdi>{name}</bdi>
      <form action={remove.submit}>
        <button aria-label={`Remove ${name}`}>Remove</button>
      </form>
      {remove.error && <p role="alert">{remove.error.message}</p>}
    </li>
  );
}
