import { describe, expect, it, vi } from 'vitest';
import { MessageStream } from '../../../../../src/rooms/library/guests/protocol/message-stream.ts';
import { OriginProbe } from '../../../../../src/rooms/library/guests/server/origin-probe.ts';
import { IceServers } from '../../../../../src/rooms/library/platform.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const OPTIONS = {
  app: 'test',
  signalingUrl: 'wss://app.test/signaling',
  reconnectMs: [1, 1],
  iceServers: new IceServers([], null, () => undefined),
} as const;

describe('a restored room’s origin probe', () => {
  it.each([
    ['once if it has the same origin', { type: 'origin', isSame: true }, 1, 0],
    ['every five seconds if it has a different origin', { type: 'origin', isSame: false }, 3, 3],
    ['every five seconds if it is full', { type: 'refused', reason: 'full' }, 3, 0],
  ])('queries a member %s, and stops when closed', (_name, answer, questions, forks) =>
    inTabs(async (tabs) => {
      const host = tabs.openTab();
      const keys = await host.guestNetwork.createGuestKeys();
      const onQuestion = vi.fn((stream: MessageStream) => stream.send(answer));
      host.guestNetwork.listen(keys, OPTIONS, (wire) => {
        const stream: MessageStream = new MessageStream(wire, host.page, {
          onMessage: () => onQuestion(stream),
          onEnd: () => undefined,
        });
      });
      const { page, guestNetwork } = tabs.openTab();
      const onFork = vi.fn();
      const probe = new OriginProbe({
        clock: page,
        origin: 'origin',
        proof: Promise.resolve('proof'),
        search: (onChange) => guestNetwork.search(keys.address, OPTIONS, onChange),
        onFork,
      });
      await tabs.sleep(14_000);
      probe.close();
      await tabs.sleep(14_000);
      expect(onQuestion).toHaveBeenCalledTimes(questions);
      expect(onFork).toHaveBeenCalledTimes(forks);
      expect([...tabs.links.sockets]).toHaveLength(1);
    })(),
  );
});
