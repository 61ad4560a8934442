import { expect, onTestFinished, test, vi } from 'vitest';
import { Dialer } from '../../../../src/cluster/guests/client/dialer.ts';
import { Line } from '../../../../src/cluster/guests/line.ts';
import type { Host, Wire } from '../../../../src/cluster/guests/network/network.ts';
import type { GuestRequest } from '../../../../src/cluster/guests/protocol.ts';
import { deviceClock, type Clock } from '../../../../src/runtime/clock.ts';

const ignore = (): void => undefined;

/** The guest's end of a wire to a member that welcomes it. */
function dialMember({ isLocal }: Host, clock: Clock): Wire {
  const end = (other: () => Wire): Wire => ({
    path: isLocal ? 'local' : 'server',
    onText: ignore,
    onPath: ignore,
    onClose: ignore,
    send: (text) => queueMicrotask(() => other().onText(text)),
    admit: () => Promise.resolve(true),
    close: ignore,
  });
  const guest: Wire = end(() => member);
  const member: Wire = end(() => guest);
  const line: Line = new Line(member, clock, {
    onMessage: () => line.send({ type: 'welcome' }),
    onEnd: ignore,
  });
  return guest;
}

test('a guest moves to the local path of a member that the server has listed first', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const clock: Clock = { ...deviceClock, now: () => Date.now(), soon: (work) => queueMicrotask(work) };
  const hosts: Host[] = [{ id: 'host-a', isLocal: false }];
  const dialer = new Dialer({
    clock,
    hello: { type: 'hello' } as GuestRequest,
    random: () => 0.5,
    search: () => ({ hosts, signaling: 'connected', dial: (host) => dialMember(host, clock), close: ignore }),
    onMessage: ignore,
    onRevoked: ignore,
    onChange: ignore,
  });
  await vi.advanceTimersByTimeAsync(1000);
  expect(dialer.line?.wire.path).toBe('server');

  hosts[0] = { id: 'host-a', isLocal: true };
  await vi.advanceTimersByTimeAsync(11_000);
  expect(dialer.line?.wire.path).toBe('local');
  dialer.close();
});
