// @vitest-environment jsdom
import { fireEvent, render, within } from '@testing-library/react';
import type { Json } from 'tabraft';
import { createTestNetwork, type ClusterTab } from 'tabraft/testing';
import { test } from 'vitest';
import { ClusterProvider } from './game.ts';
import { Room } from './room.tsx';

/** Renders the page of one simulated tab, and returns the queries for it. */
function show({ cluster }: ClusterTab<Json>, name: string) {
  const { container } = render(
    <ClusterProvider cluster={cluster}>
      <Room name={name} />
    </ClusterProvider>,
  );
  return within(container);
}

test('a spectator replaces a player whose tab has crashed, and an unused turn is skipped', async () => {
  const network = createTestNetwork({ seed: 1 });
  const [host, guest] = await network.openTabs(3, { app: 'game', codec: 'json', quorum: 'dynamic' });
  const ada = show(host, 'Ada');
  const bob = show(guest, 'Bob');
  await network.until(() => ada.queryByText(/^Watching: .*Ada/));
  fireEvent.click(ada.getByText('Play Red'));
  await network.until(() => bob.queryByText('Ada'));

  await host.crash();
  fireEvent.click(await network.until(() => bob.queryByText('Play Red')));
  await network.until(() => bob.queryByText('Your turn.'));
  fireEvent.click(bob.getByLabelText('Column 4'));
  await network.until(() => bob.queryByText('The turn ends in 60 s.'));
  await network.until(() => bob.queryByText('Your turn.'), { timeoutMs: 65_000 });
  await network.verify();
});

test('a keeper is not listed as a spectator', async () => {
  const network = createTestNetwork({ seed: 1 });
  const options = { app: 'game', codec: 'json', quorum: 'dynamic' } as const;
  const [host] = await network.openTabs(1, options);
  const [keeper] = await network.openTabs(1, {
    ...options,
    invitation: host.cluster.invitation,
    keeper: true,
  });
  const server = show(keeper, 'Server');
  show(host, 'Ada');
  await network.until(() => server.queryByText('Watching: Ada'));
  await network.verify();
});
