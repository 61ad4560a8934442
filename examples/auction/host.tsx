import type { Invitation } from 'tabraft';
import { auction, useSale } from './auction.ts';
import { CopyableLink, GuestLink } from './links.tsx';
import { LOTS } from './rules.ts';
import { Stage } from './stage.tsx';
import { useTask } from './use-task.ts';

/** The page of the host and the co-host. Both are members, so they may read and do everything. */
export default function Host() {
  const room = auction.useCluster();
  const { winners, endsAt } = useSale();
  const open = auction.useAction('open');
  const { invitations } = auction.useInvitations();

  function openLot() {
    void open.run();
  }

  return (
    <>
      <Stage>
        <button className="main" aria-disabled={endsAt !== null} onClick={openLot}>
          Open lot {winners.length + 1}
        </button>
        <p role="status">{open.error?.message}</p>
      </Stage>
      <aside>
        <h2>Connected guests</h2>
        <GuestList invitations={invitations} />
        <h2>Sealed bids: only hosts see them</h2>
        <SealedBids />
        <GuestLink label="Bidders" invitations={invitations} />
        <GuestLink label="Projector" invitations={invitations} />
        {/* This link cannot be revoked, so it stays hidden from a room that looks at the screen. */}
        <details>
          <summary>Co-host: permanent full access</summary>
          <CopyableLink label="Co-host" fragment={room.invitation} />
        </details>
        <small>
          This browser remembers this auction. <a href="?new">Start a new auction</a>
        </small>
      </aside>
    </>
  );
}

function SealedBids() {
  const { entries } = auction.useEntries('sealed/');
  const newestFirst = entries.toSorted((a, b) => b.value.at - a.value.at);
  return (
    <ol aria-label="Bids" tabIndex={0}>
      {newestFirst.map(({ key, value: bid }) => (
        <li key={key} data-icon={LOTS[bid.lot]?.icon}>
          <bdi>{bid.name}</bdi> <b>${bid.price}</b>
        </li>
      ))}
    </ol>
  );
}

function GuestList({ invitations }: { invitations: readonly Invitation[] }) {
  return (
    <ol aria-label="Guests">
      {invitations.map((invitation) =>
        invitation.guests.map(({ id }) => <GuestRow key={id} id={id} invitation={invitation} />),
      )}
    </ol>
  );
}

function GuestRow({ id, invitation }: { id: string; invitation: Invitation }) {
  const room = auction.useCluster();
  const actions = auction.useActions();
  const people = auction.usePresence('people');
  // The key of a guest's entry starts with its id. The projector has no entry.
  const entry = people.entries.find(({ key }) => key.startsWith(`people/${id}`));
  const name = entry?.value ?? invitation.label;

  const throwOut = useTask(async () => {
    // After the revocation the guest cannot bid again, so the bid that is struck is its last.
    await room.revoke(invitation.id, { guest: id });
    await actions.run('strike', id);
  });

  return (
    <li>
      <bdi>{name}</bdi>
      <form action={throwOut.submit}>
        <button aria-label={`Remove ${name}`}>Remove</button>
      </form>
      {throwOut.error && <p role="alert">{throwOut.error}</p>}
    </li>
  );
}
