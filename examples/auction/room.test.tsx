// @vitest-environment jsdom
import { cleanup, fireEvent, render, renderHook, within } from '@testing-library/react';
import type { PropsWithChildren } from 'react';
import type { Cluster, Json } from 'tabraft';
import { openGuest } from 'tabraft/guest';
import { createTestNetwork } from 'tabraft/testing';
import { afterEach, expect, test, vi } from 'vitest';
import { auction } from './auction.ts';
import { Bidder } from './bidder.tsx';
import Host from './host.tsx';
import { LOTS, RIGHTS } from './rules.ts';

const options = { app: 'auction', signaling: '/signaling', codec: 'json' } as const;

afterEach(() => {
  cleanup();
  vi.restoreAllMocks();
});

function actionsOf(cluster: Cluster<Json>) {
  const wrapper = ({ children }: PropsWithChildren) => (
    <auction.ClusterProvider cluster={cluster}>{children}</auction.ClusterProvider>
  );
  return renderHook(auction.useActions, { wrapper }).result.current;
}

test('bids stay sealed until a timer closes the lot, and even the host cannot close it', async () => {
  const network = createTestNetwork({ seed: 1, latencyMs: 100 });

  // The host has no page here. It only calls actions.
  const [{ cluster }] = await network.openTabs(1, options);
  const host = actionsOf(cluster);

  // Bob follows a bidder's link, on another device.
  const invitation = await cluster.invite(RIGHTS.Bidders);
  network.openTab().makeCurrent();
  const guest = await openGuest({ ...options, invitation });
  const bob = render(
    <auction.ClusterProvider cluster={guest}>
      <Bidder />
    </auction.ClusterProvider>,
  );

  await host.run('open');
  fireEvent.change(bob.getByLabelText('Your name'), { target: { value: '<i>Bob</i>' } });
  fireEvent.change(bob.getByLabelText('Your bid in $'), { target: { value: '60' } });
  fireEvent.click(bob.getByText('Seal the bid'));
  await network.until(() => bob.queryByText('1 sealed bid'));

  await expect(guest.entries({ prefix: 'sealed/' })).rejects.toMatchObject({ code: 'forbidden' });
  await expect(host.run('close')).rejects.toThrow('Only the timer can close a lot.');
  await network.until(() => bob.queryByText('Sold to <i>Bob</i> for $60'));
  await network.verify();
});

/** Renders the pages of a host and a bidder. */
async function openAuction() {
  const network = createTestNetwork({ seed: 1 });
  const [{ cluster, browser: hostBrowser }] = await network.openTabs(1, options);
  const invitation = await cluster.invite({ ...RIGHTS.Bidders, label: 'Bidders' });
  const guestTab = network.openTab();
  const guest = await guestTab.openGuest({ ...options, invitation });
  await network.ready();
  const hostPage = render(
    <auction.ClusterProvider cluster={cluster}>
      <Host />
    </auction.ClusterProvider>,
  );
  const bidderPage = render(
    <auction.ClusterProvider cluster={guest}>
      <Bidder />
    </auction.ClusterProvider>,
  );
  const host = within(hostPage.container);
  const bidder = within(bidderPage.container);
  fireEvent.change(bidder.getByLabelText('Your name'), { target: { value: 'Eve' } });
  fireEvent.change(bidder.getByLabelText('Your bid in $'), { target: { value: '900' } });
  return { network, cluster, hostBrowser, guestTab, guest, host, bidder };
}

test('a host removes a bidder who has left, so their bid does not win', async () => {
  const { network, cluster, guest, host, bidder } = await openAuction();
  fireEvent.click(host.getByText('Open lot 1'));
  await network.until(() => bidder.queryByText('Open'));
  fireEvent.click(bidder.getByText('Seal the bid'));
  await network.until(() => host.queryByText('1 sealed bid'));
  await guest.close();

  vi.spyOn(window, 'confirm').mockReturnValue(true);
  fireEvent.click(await network.until(() => host.queryByLabelText('Remove Eve (left)')));
  await network.until(() => host.queryByText('No bids'));
  expect(await cluster.invitations()).toMatchObject([{ removed: [guest.self.id] }]);
  await network.verify();
});

test('the error of an early bid ends when the lot opens', async () => {
  const { network, host, bidder } = await openAuction();
  fireEvent.click(bidder.getByText('Seal the bid'));
  await network.until(() => bidder.queryByText(/This lot is not open/));
  fireEvent.click(host.getByText('Open lot 1'));
  await network.until(() => !bidder.queryByText(/This lot is not open/));
  expect(bidder.getByLabelText('Lots').textContent).toContain('Open');
});

test('a bid waits for a host who is away for a minute, and the lot is extended', async () => {
  const { network, hostBrowser, host, bidder } = await openAuction();
  fireEvent.click(host.getByText('Open lot 1'));
  await network.until(() => bidder.queryByText('Open'));
  await hostBrowser.sleep();
  fireEvent.click(bidder.getByText('Seal the bid'));
  await network.sleep(60_000);
  expect(bidder.getByRole('status').textContent).toBe('Bidding…');
  await hostBrowser.wake();
  await network.until(() => bidder.queryByText('Sold to Eve for $900'), { timeoutMs: 30_000 });
  await network.verify();
});

test('a bidder is told that a bid has timed out, and then that it has arrived after all', async () => {
  const { network, hostBrowser, host, bidder } = await openAuction();
  fireEvent.click(host.getByText('Open lot 1'));
  await network.until(() => bidder.queryByText('Open'));
  await hostBrowser.sleep();
  fireEvent.click(bidder.getByText('Seal the bid'));
  await network.sleep(6 * 60_000);
  expect(bidder.getByRole('status').textContent).toBe('Your bid of $900 for lot 1 may not have arrived.');
  await hostBrowser.wake();
  await network.until(() => bidder.queryByText('Sold to Eve for $900'), { timeoutMs: 30_000 });
  await network.sleep(1000);
  expect(bidder.getByRole('status').textContent).toBe('You have bid $900 for lot 1.');
});

test('a bidder is told that their bid has missed the last lot', async () => {
  const { network, cluster, guestTab, host, bidder } = await openAuction();
  await cluster.put('sale', { winners: LOTS.slice(1).map(() => null), bids: 0, endsAt: null });
  fireEvent.click(await network.until(() => host.queryByText('Open lot 4')));
  await network.until(() => bidder.queryByText('Open'));
  await network.isolate(guestTab);
  fireEvent.click(bidder.getByText('Seal the bid'));
  await network.until(() => host.queryByText('The auction is over'), { timeoutMs: 30_000 });
  await network.heal();
  await network.until(() => bidder.queryByText('The auction is over') && !bidder.queryByText('Bidding…'));
  expect(bidder.getByRole('status').textContent).toContain('Your bid of $900 for lot 4 was not placed.');
});

test.each([
  { first: 900, winner: 'Eve' },
  { first: 800, winner: 'Bob' },
])('$winner wins if Eve bids $first, Bob 900, and Eve then 900', async ({ first, winner }) => {
  const { network, cluster, bidder } = await openAuction();
  const bob = actionsOf(cluster);
  async function seal(price: number) {
    fireEvent.change(bidder.getByLabelText('Your bid in $'), { target: { value: price } });
    fireEvent.click(bidder.getByText('Seal the bid'));
    await network.sleep(1000);
  }

  await bob.run('open');
  await seal(first);
  await bob.run('bid', { lot: 0, name: 'Bob', price: 900 });
  await seal(900);
  expect((await network.until(() => bidder.queryByText(/^Sold/))).textContent).toBe(
    `Sold to ${winner} for $900`,
  );
});

test('a new auction starts only if the host agrees', async () => {
  const { host } = await openAuction();
  vi.spyOn(window, 'confirm').mockReturnValue(false);
  const isFollowed = fireEvent.click(host.getByText('Start a new auction'));
  expect(isFollowed).toBe(false);
});
