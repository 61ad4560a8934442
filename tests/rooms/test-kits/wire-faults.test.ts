import { expect, it, vi } from 'vitest';
import { browserWeb } from '../../../src/tab/browser/web.ts';
import { guestNetworkOf } from '../../../src/rooms/library/guests/network/guest-network.ts';
import { IceServers } from '../../../src/tab/webrtc/ice-servers.ts';
import { WireFaults } from '../../../src/rooms/test-kits/page/wire-faults.ts';

type Uplink = ConstructorParameters<typeof WireFaults>[1];

it('a member under a test kit learns that it cannot listen for guests', async () => {
  const uplink: Partial<Uplink> = { introduce: () => Promise.resolve() };
  const faults = new WireFaults('page', uplink as Uplink, vi.fn(), 1);
  const network = faults.wrap(guestNetworkOf(browserWeb), browserWeb.clock);
  const iceServers = new IceServers([], null, vi.fn());
  const options = { app: 'test', signalingUrl: null, iceServers, reconnectMs: [20, 20] } as const;
  const onFailure = vi.fn();
  network.listen({ address: 'damaged', secret: 'damaged' }, options, vi.fn(), onFailure);
  await expect.poll(() => onFailure).toHaveBeenCalledOnce();
});
