import { useActionState, useEffect, useState } from 'react';
import type { Invitation } from 'tabraft';
import { auction, FIRST, LOTS } from './auction.ts';
import { GuestLink, Link } from './links.tsx';
import { Stage } from './stage.tsx';

/** The page of the host and the co-host. Both are members, so they may read and do everything. */
export default function Host() {
  const room = auction.useCluster();
  const { winners, endsAt } = auction.useKey('sale').value ?? FIRST;
  const sealed = auction.useEntries('sealed/').entries.toSorted((a, b) => b.value.at - a.value.at);
  const open = auction.useAction('open');
  const [invitations, setInvitations] = useState<Invitation[]>([]);
  const second = auction.useNow();
  useEffect(() => {
    room.invitations({ consistency: 'local' }).then(setInvitations, () => setInvitations([]));
  }, [room, second]);
  return (
    <>
      <Stage>
        <button className="main" aria-disabled={endsAt !== null} onClick={() => void open.run()}>
          Open lot {winners.length + 1}
        </button>
        <p role="status">{open.error?.message}</p>
      </Stage>
      <aside>
        <h2>Connected guests</h2>
        <ol aria-label="Guests">
          {invitations.map((of) => of.guests.map(({ id }) => <Guest key={id} id={id} of={of} />))}
        </ol>
        <h2>Sealed bids: only hosts see them</h2>
        <ol aria-label="Bids" tabIndex={0}>
          {sealed.map(({ key, value }) => (
            <li key={key} data-icon={LOTS[value.lot]?.icon}>
              <bdi>{value.name}</bdi> <b>${value.price}</b>
            </li>
          ))}
        </ol>
        <GuestLink label="Bidders" all={invitations} />
        <GuestLink label="Projector" all={invitations} />
        <h2>Co-host: all rights, for ever</h2>
        <Link label="Co-host" fragment={room.invitation} />
        <small>
          Bookmark this page to see the results later. <a href=".">Start a new auction</a>
        </small>
      </aside>
    </>
  );
}

function Guest({ id, of }: { id: string; of: Invitation }) {
  const room = auction.useCluster();
  const { run } = auction.useActions();
  const name = auction.usePresence('people').entries.find(({ key }) => key.startsWith(`people/${id}`))?.value;
  const remove = () => room.revoke(of.id, { guest: id }).then(() => run('strike', id));
  const [error, throwOut] = useActionState(() => remove().then(() => '', String), '');
  return (
    <li>
      <bdi>{name ?? of.label}</bdi>
      <form action={throwOut}>
        <button aria-label={`Throw out ${name ?? of.label}`}>Throw out</button>
      </form>
      {error && <p role="alert">{error}</p>}
    </li>
  );
}
