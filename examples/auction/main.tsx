import { lazy } from 'react';
import { createRoot } from 'react-dom/client';
import { isGuestLink, takeLink } from 'tabraft/guest';
import { auction } from './auction.ts';
import { Bidder } from './bidder.tsx';
import { NewAuctionLink } from './new-auction.tsx';
import { Stage } from './stage.tsx';

// Guests never load the hosts' page.
const Host = lazy(() => import('./host.tsx'));

/** The link with which this tab came decides what it shows. */
function Room() {
  const status = auction.useStatus();
  // Only a guest's status has an invitation.
  if (!('invitation' in status)) return <Host />;
  if (status.phase === 'revoked' || status.invitation === null)
    return <p role="alert">{status.message ?? 'Joining…'}</p>;
  if (status.invitation.label === 'Bidders') return <Bidder />;
  return <Stage className="projector" />;
}

function showError(error: Error) {
  return (
    <p role="alert">
      {error.message} <NewAuctionLink />
    </p>
  );
}

// A guest may paste a new link into the address bar.
addEventListener('hashchange', () => location.reload());

/** A reload returns to the new auction, and makes no further one. */
function leaveNewAddress() {
  history.replaceState(null, '', location.pathname);
}

// A host's screen may be projected, so that link leaves the address. A guest's stays, as a bookmark.
// Without a link, a host gets the last auction.
const invitation = isGuestLink(location.hash) ? location.hash : takeLink();

createRoot(document.querySelector('main') ?? document.body).render(
  <auction.ClusterProvider
    options={{ invitation }}
    create={location.search === '?new'}
    onCreate={leaveNewAddress}
    errorFallback={showError}
  >
    <Room />
  </auction.ClusterProvider>,
);
