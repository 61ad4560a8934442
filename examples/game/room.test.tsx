// @vitest-environment jsdom
import { cleanup, fireEvent, render, within } from '@testing-library/react';
import { listClusters, type Json } from 'tabraft';
import { createTestNetwork, type ClusterTab } from 'tabraft/testing';
import { afterEach, expect, test, vi } from 'vitest';
import { ClusterProvider, OPTIONS } from './game.ts';
import { RoomList } from './room-list.tsx';
import { Room } from './room.tsx';

afterEach(() => {
  cleanup();
  vi.restoreAllMocks();
});

/** Renders the page of one simulated tab, and returns the queries for it. */
function show({ cluster }: ClusterTab<Json>, name: string) {
  const { container } = render(
    <ClusterProvider cluster={cluster}>
      <Room name={name} />
    </ClusterProvider>,
  );
  return within(container);
}

/** Opens a room of two tabs, in which Ada chooses Red and Bob chooses Yellow. */
async function startGame() {
  const network = createTestNetwork({ seed: 1 });
  const [host, guest] = await network.openTabs(2, OPTIONS);
  const ada = show(host, 'Ada');
  const bob = show(guest, 'Bob');
  await network.until(() => bob.queryByText(/^Watching: .*Ada/));
  fireEvent.click(ada.getByText('Play Red'));
  fireEvent.click(bob.getByText('Play Yellow'));
  return { network, host, ada, bob };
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
  // The side stays reserved at first, because its player may only be reloading.
  await network.until(() => bob.queryByText('Red is away'));
  await network.sleep(10_000);
  expect(bob.getByText('Red is away')).toHaveProperty('disabled', true);
  fireEvent.click(await network.until(() => bob.queryByText('Play Red')));
  await network.until(() => bob.queryByText('Your turn.'));
  fireEvent.click(bob.getByLabelText('Column 4'));
  await network.until(() => bob.queryByText('The turn ends in 60 s.'));
  await network.sleep(55_000);
  await network.until(() => bob.queryByText('Your turn.'), { timeoutMs: 10_000 });
  await network.verify();
});

// The first outage ends just before the turn would, and the second after it.
test.each([50_000, 90_000])('an outage of %i ms does not count against the turn', async (outageMs) => {
  const { network, host, ada, bob } = await startGame();
  await network.until(() => ada.queryByText('Your turn.') && ada.queryByText('Bob'));
  fireEvent.click(ada.getByLabelText('Column 4'));
  await network.until(() => bob.queryByText('Your turn.'));

  await host.browser.sleep();
  await network.sleep(outageMs);
  expect(bob.getByRole('timer').textContent).toBe('The clock is stopped.');
  await host.browser.wake();
  await network.sleep(50_000);
  expect(bob.getByRole('status').textContent).toBe('Your turn.');
  await network.until(() => ada.queryByText('Your turn.'), { timeoutMs: 20_000 });
  await network.verify();
});

test('the clock ends with the game', async () => {
  const { network, ada, bob } = await startGame();
  for (const player of [ada, bob, ada, bob, ada, bob, ada]) {
    await network.sleep(500);
    fireEvent.click(player.getByLabelText(player === ada ? 'Column 1' : 'Column 2'));
  }
  await network.sleep(5000);
  expect([bob.getByRole('status').textContent, bob.getByRole('timer').textContent]).toEqual([
    'Red wins!',
    '',
  ]);
});

test('a player leaves the room only after agreeing', async () => {
  const network = createTestNetwork({ seed: 1 });
  const [, guest] = await network.openTabs(2, OPTIONS);
  const bob = show(guest, 'Bob');
  const confirm = vi.spyOn(window, 'confirm').mockReturnValue(false);
  fireEvent.click(bob.getByText('Leave'));
  await network.sleep(10_000);
  expect(guest.cluster.status.phase).toBe('ready');

  confirm.mockReturnValue(true);
  fireEvent.click(bob.getByText('Leave'));
  await network.until(() => guest.cluster.status.phase === 'closed');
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

test('a player cannot take the other side, and an error ends with the next move', async () => {
  const network = createTestNetwork({ seed: 1 });
  const [host, guest] = await network.openTabs(3, { app: 'game', codec: 'json', quorum: 'dynamic' });
  const ada = show(host, 'Ada');
  const bob = show(guest, 'Bob');
  await network.until(() => bob.queryByText(/^Watching: .*Ada/));
  fireEvent.click(ada.getByText('Play Red'));
  await network.until(() => bob.queryByText('Ada'));
  expect(ada.getByText('Play Yellow')).toHaveProperty('disabled', true);
  fireEvent.click(bob.getByText('Play Yellow'));

  async function move(player: typeof ada, column: number) {
    await network.until(() => player.queryByText('Your turn.'));
    fireEvent.click(player.getByLabelText(`Column ${column}`));
    await network.sleep(1000);
  }
  for (const player of [ada, bob, ada, bob, ada, bob, ada]) await move(player, 1);
  await network.sleep(5000);
  expect(ada.getByRole('alert').textContent).toBe('This column is full.');
  await network.sleep(50_000);
  await network.until(() => bob.queryByText('Your turn.'), { timeoutMs: 10_000 });
  await network.until(() => !ada.queryByRole('alert'));

  await guest.close();
  const side = await network.until(() => ada.queryByText('Play Yellow'), { timeoutMs: 60_000 });
  expect(side).toHaveProperty('disabled', true);
  await network.verify();
});

test('the lobby asks before it deletes a room, and again before it erases a copy that others need', async () => {
  const network = createTestNetwork({ seed: 1 });
  const [host, guest] = await network.openTabs(2, OPTIONS);
  await guest.close();
  await host.close();
  host.browser.openTab().makeCurrent();
  const lobby = within(render(<RoomList />).container);
  const confirm = vi.spyOn(window, 'confirm').mockReturnValue(false);
  fireEvent.click(await network.until(() => lobby.queryByText('Delete')));
  await network.sleep(1000);
  expect(await listClusters(OPTIONS)).toHaveLength(1);

  confirm.mockReturnValueOnce(true);
  fireEvent.click(lobby.getByText('Delete'));
  await network.until(() => confirm.mock.calls.length === 3, { timeoutMs: 60_000 });
  expect(confirm).toHaveBeenLastCalledWith(expect.stringContaining('Erase it anyway?'));
});
