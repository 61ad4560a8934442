import { lazy } from 'react';
import { createRoot } from 'react-dom/client';
import { auction } from './auction.ts';
import { Bidder } from './bidder.tsx';
import { findLink, keepHostLink } from './find-link.ts';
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
  return <p role="alert">{error.message}</p>;
}

// A guest may paste a new link into the address bar.
addEventListener('hashchange', () => location.reload());

async function start() {
  const invitation = await findLink();
  createRoot(document.querySelector('main') ?? document.body).render(
    <auction.ClusterProvider
      options={{ invitation }}
      create={invitation === ''}
      onCreate={keepHostLink}
      errorFallback={showError}
    >
      <Room />
    </auction.ClusterProvider>,
  );
}

void start();
