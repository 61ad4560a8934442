import { expect, it } from 'vitest';
import { BulkQueue } from '../../../../src/node/transport/bulk-queue.ts';
import { CreditWindow } from '../../../../src/node/transport/credit-window.ts';
import { wantsAck } from '../../../../src/node/transport/framing.ts';
import type { Carrier } from '../../../../src/node/transport/link.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

/** A queue whose node has other links that are busy. `requests` records whether each frame asked for an ack. */
function openQueue() {
  const clock = new ManualClock();
  const requests: boolean[] = [];
  const carrier = { bufferedBytes: 0, send: (frame: Uint8Array) => requests.push(wantsAck(frame)) > 0 };
  const queue = new BulkQueue(carrier as unknown as Carrier, clock);
  queue.window = new CreditWindow(clock, { minBytes: 4096, totalBytesInFlight: () => 50_000 });
  const acknowledgeAfter = (ms: number) => {
    clock.advance(ms);
    queue.onAck(clock.now());
  };
  return { queue, requests, acknowledgeAfter };
}

it('a small frame requests an ack only if none was requested recently', () => {
  const { queue, requests } = openQueue();
  queue.sendNow(new Uint8Array(30));
  queue.sendNow(new Uint8Array(30));
  expect(requests).toEqual([true, false]);
});

it.each([
  [40, false],
  [41, true],
])('after a queuing delay of %i ms, an urgent frame samples the queue again: %s', (queueMs, isSample) => {
  const { queue, requests, acknowledgeAfter } = openQueue();
  for (const delayMs of [20, 20 + queueMs]) {
    queue.sendNow(new Uint8Array(2000));
    acknowledgeAfter(delayMs);
  }
  queue.sendUrgent(new Uint8Array(30));
  queue.sendUrgent(new Uint8Array(30));
  expect(requests).toEqual([true, true, isSample, false]);
});
