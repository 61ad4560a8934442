import { lazy } from 'react';
import { createRoot } from 'react-dom/client';
import { auction } from './auction.ts';
import { Bidder } from './bidder.tsx';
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

/** The host can bookmark this address, and returns to the same auction. */
function showLinkInAddress(invitation: string) {
  history.replaceState(null, '', invitation);
}

function showError(error: Error) {
  return <p role="alert">{error.message}</p>;
}

// A guest may paste a new link into the address bar.
addEventListener('hashchange', () => location.reload());

createRoot(document.querySelector('main') ?? document.body).render(
  <auction.ClusterProvider
    options={{ invitation: location.hash }}
    create={location.hash === ''}
    onCreate={showLinkInAddress}
    errorFallback={showError}
  >
    <Room />
  </auction.ClusterProvider>,
);
