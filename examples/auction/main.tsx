import { createRoot } from 'react-dom/client';
import { auction } from './auction.ts';
import { Room } from './room.tsx';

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
