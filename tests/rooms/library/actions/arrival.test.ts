import { expect, test } from 'vitest';
import { encodeCall, type CallRequest } from '../../../../src/rooms/library/seam/action-protocol.ts';
import { openWith, type Tx } from '../../../support/sim-actions.ts';
import { rawGuest } from '../../../support/sim-guests.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const actions = {
  answer: (tx: Tx) => tx.put('arrival', tx.arrivedAt),
  large: () => 'x'.repeat(40_000),
};

const call = (number: number, action: keyof typeof actions) => encodeCall({ number, action, args: '[]' });

test.each<[how: string, holding: Partial<CallRequest>[], releasing: Partial<CallRequest>]>([
  ['skips the missing earlier call', [{ calls: [call(2, 'answer')] }], { first: 2 }],
  ['sends the missing earlier call', [{ calls: [call(2, 'answer')] }], { calls: [call(1, 'large')] }],
  ['sends the correct version', [{ version: 2, calls: [call(1, 'answer')] }], {}],
  [
    'acknowledges its earlier results',
    [{ calls: [call(1, 'large'), call(2, 'large')] }, { calls: [call(3, 'answer')] }],
    { first: 3 },
  ],
  ['switches to the current epoch', [{ epoch: 0, calls: [call(1, 'answer')] }], {}],
])(
  'a call that a malicious guest holds back is timestamped only when the guest %s',
  (_, holding, releasing) =>
    inTabs(async (tabs) => {
      const { cluster, valueOf } = await openWith(tabs, { version: 1, actions });
      const { stream } = await rawGuest(tabs, await cluster.invite({ actions: ['answer', 'large'] }));
      const send = async (request: Partial<CallRequest>) => {
        const body = { version: 1, first: 1, since: 0, calls: [], wantsResponse: false, ...request };
        stream.send({ type: 'actions', body });
        await tabs.sleep(2000);
      };
      for (const request of holding) await send(request);
      expect(await valueOf('arrival')).toBeUndefined();
      const releasedAt = cluster.now();
      await send(releasing);
      expect(await valueOf('arrival')).toBeGreaterThanOrEqual(releasedAt);
    })(),
);
