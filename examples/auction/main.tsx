import { lazy } from 'react';
import { createRoot } from 'react-dom/client';
import { auction } from './auction.ts';
import { Bidder } from './bidder.tsx';
import { Stage } from './stage.tsx';

const Host = lazy(() => import('./host.tsx'));

function Room() {
  const status = auction.useStatus();
  if (!('invitation' in status)) return <Host />;
  if (status.phase === 'revoked' || status.invitation === null)
    return <p role="alert">{status.message ?? 'Joining…'}</p>;
  return status.invitation.label === 'Bidders' ? <Bidder /> : <Stage className="projector" />;
}

addEventListener('hashchange', () => location.reload());
createRoot(document.querySelector('main') ?? document.body).render(
  <auction.ClusterProvider
    options={{ invitation: location.hash }}
    create={location.hash === ''}
    onCreate={(invitation) => history.replaceState(null, '', invitation)}
    errorFallback={({ message }) => <p role="alert">{message}</p>}
    children={<Room />}
  />,
);
