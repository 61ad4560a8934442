import { auction, useSale } from './auction.ts';
import { GuestList } from './guests.tsx';
import { CopyableLink, GuestLink } from './links.tsx';
import { NewAuctionLink } from './new-auction.tsx';
import { Recovery } from './recovery.tsx';
import { LOTS } from './rules.ts';
import { Stage } from './stage.tsx';
import { useErrorUntil } from './use-error-until.ts';

/** The page of the host and the co-host. Both are members, so they may read and do everything. */
export default function Host() {
  const room = auction.useCluster();
  const { winners, endsAt } = useSale();
  const open = auction.useAction('open');
  const { hasQuorum } = auction.useStatus();
  const openError = useErrorUntil(open.error, hasQuorum);
  const { invitations } = auction.useInvitations();

  function openLot() {
    void open.run();
  }

  return (
    <>
      <Stage answer={endsAt === null && openError?.message}>
        <button className="main" aria-disabled={endsAt !== null} onClick={openLot}>
          Open lot {winners.length + 1}
        </button>
      </Stage>
      <aside>
        <Recovery room={room} />
        <h2>Guests</h2>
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
          This browser remembers this auction. <NewAuctionLink />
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
