import { expect, it, onTestFinished, vi } from 'vitest';
import type { Call, Report } from '../../../src/rooms/test-kits/contract/contract.ts';
import { ReportOutbox } from '../../../src/rooms/test-kits/playwright/outbox.ts';

const reportOf = (call: Call): Report => ({ type: 'call', id: 1, cluster: 'c', atMs: 0, call });
const WRITE = reportOf({ f: 'write', instructions: [] });
const READ = reportOf({ f: 'read', of: [] });
const CALLS = Uint8Array.of(1);

/** All promises that can settle have settled. */
const idle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** An outbox whose batches the test confirms, and the messages that have left for the worker. */
function rig() {
  const batches: { reports: readonly Report[]; confirm(): void; reject(): void }[] = [];
  const outbox = new ReportOutbox(
    (reports) => new Promise<void>((confirm, reject) => batches.push({ reports, confirm, reject })),
  );
  const posted: unknown[] = [];
  const spy = vi
    .spyOn(MessagePort.prototype, 'postMessage')
    .mockImplementation((message) => posted.push(message));
  const { port1 } = outbox.createChannel();
  onTestFinished(() => {
    spy.mockRestore();
    port1.close();
  });
  return { outbox, batches, posted, port: port1 };
}

it('reports from one task are sent to the test in one batch, and a flush waits for the ack', async () => {
  const { outbox, batches } = rig();
  outbox.add(WRITE);
  outbox.add(READ);
  await idle();
  const onFlushed = vi.fn();
  void outbox.flush().then(onFlushed);
  await idle();
  expect(batches.map(({ reports }) => reports)).toEqual([[WRITE, READ]]);
  expect(onFlushed).not.toHaveBeenCalled();
  batches[0]?.confirm();
  await idle();
  expect(onFlushed).toHaveBeenCalled();
});

it.each([
  ['a write', CALLS, 'confirm'],
  ['a lock request', { type: 'lock' }, 'confirm'],
  ['a write after the end of the test', CALLS, 'reject'],
] as const)(
  '%s is held until it has been reported to the test, and later messages queue behind it',
  async (_, message, end) => {
    const { outbox, batches, posted, port } = rig();
    outbox.add(WRITE);
    outbox.add(READ);
    for (const each of ['earlier', message, 'later']) port.postMessage(each);
    await idle();
    expect(posted).toEqual(['earlier']);
    batches[0]?.[end]();
    await idle();
    port.postMessage(CALLS);
    expect(posted).toEqual(['earlier', message, 'later', CALLS]);
  },
);

it('a read is sent without waiting until it has been reported', () => {
  const { outbox, posted, port } = rig();
  outbox.add(READ);
  port.postMessage(CALLS);
  expect(posted).toEqual([CALLS]);
});

it('a message does not overtake the second of two queued writes', async () => {
  const { outbox, batches, posted, port } = rig();
  for (const byte of [1, 2]) {
    outbox.add(WRITE);
    port.postMessage(Uint8Array.of(byte));
    await idle();
  }
  batches[0]?.confirm();
  await idle();
  port.postMessage('last');
  expect(posted).toEqual([Uint8Array.of(1)]);
  batches[1]?.confirm();
  await idle();
  expect(posted).toEqual([Uint8Array.of(1), Uint8Array.of(2), 'last']);
});
