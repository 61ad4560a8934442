import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { GuestTab } from '../support/guest-tab.ts';

test('stopSignaling cuts off open, reloaded and guest pages from the server, but not the app’s own socket', async ({
  newPage,
  tabraft,
}) => {
  const [a, b] = await gather([await newPage(), await newPage()]);
  await b.untilPaths({ A: 'direct' });
  const invitation = await tabraft.invitation(a.page);
  const fault = await tabraft.stopSignaling();
  await a.until({ signaling: 'lost' });
  await b.put('over the direct connection');

  await b.page.reload();
  await b.open({ invitation });
  await b.until({ signaling: 'lost', phase: 'no-quorum' });
  const guest = await GuestTab.invite(a, await newPage());
  await expect
    .poll(() => guest.page.evaluate(() => appGuest.status.message, null))
    .toContain('cannot connect');
  const answer = await a.page.evaluate(
    () =>
      new Promise((resolve) => {
        const socket = new WebSocket('/signaling?of-the-app');
        socket.onopen = () => socket.send('{"type":"ping"}');
        socket.onmessage = () => resolve('answered');
        socket.onclose = () => resolve('closed');
      }),
    null,
  );
  expect(answer).toBe('answered');

  await fault.heal();
  await tabraft.ready();
  await b.put('after the outage');
});
