// @vitest-environment jsdom
import { fireEvent, render, within } from '@testing-library/react';
import type { Json } from 'tabraft';
import { createTestNetwork, type ClusterTab } from 'tabraft/testing';
import { expect, test } from 'vitest';
import { auction } from './auction.ts';
import { Room } from './room.tsx';

const show = ({ cluster }: ClusterTab<Json>) =>
  within(render(<auction.ClusterProvider cluster={cluster} children={<Room />} />).container);

test('a bid extends the countdown, and the lot is sold although the host has crashed', async () => {
  const network = createTestNetwork({ seed: 1, latencyMs: 100 });
  const [host, guest, other] = await network.openTabs(3, { app: 'auction', codec: 'json' });
  const ada = show(host);
  const bob = show(guest);
  const cleo = show(other);
  fireEvent.click(ada.getByText('Bid $10'));
  await network.sleep(10_000);
  fireEvent.change(bob.getByLabelText('Your name'), { target: { value: '<i>Bob</i>' } });
  fireEvent.click(bob.getByText('Bid $60'));
  await network.until(() => bob.queryByText('pending'));
  await network.sleep(14_000);
  expect(cleo.queryByText(/Sold/)).toBeNull();

  await host.crash();
  for (const page of [bob, cleo]) await network.until(() => page.queryByText('Sold to <i>Bob</i> for $60'));
  await network.verify();
});
