// @vitest-environment jsdom
import { fireEvent, render, renderHook } from '@testing-library/react';
import type { PropsWithChildren } from 'react';
import { openGuest } from 'tabraft/guest';
import { createTestNetwork } from 'tabraft/testing';
import { expect, test } from 'vitest';
import { auction } from './auction.ts';
import { Bidder } from './bidder.tsx';
import { RIGHTS } from './rules.ts';

test('bids stay sealed until a timer closes the lot, and even the host cannot close it', async () => {
  const network = createTestNetwork({ seed: 1, latencyMs: 100 });
  const options = { app: 'auction', signaling: '/signaling', codec: 'json' } as const;

  // The host has no page here. It only calls actions.
  const [{ cluster }] = await network.openTabs(1, options);
  const wrapper = ({ children }: PropsWithChildren) => (
    <auction.ClusterProvider cluster={cluster}>{children}</auction.ClusterProvider>
  );
  const host = renderHook(auction.useActions, { wrapper }).result.current;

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
