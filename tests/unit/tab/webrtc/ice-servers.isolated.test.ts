import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { IceServers } from '../../../../src/tab/webrtc/ice-servers.ts';

const server = (username: string): RTCIceServer => ({ urls: 'turn:10.0.0.1', username, credential: 'x' });
const failures: string[] = [];
const onFailure = (reason: string): void => void failures.push(reason);

beforeEach(() => {
  vi.useFakeTimers();
  failures.length = 0;
  // A browser rejects some servers in the constructor.
  vi.stubGlobal(
    'RTCPeerConnection',
    class {
      constructor({ iceServers }: RTCConfiguration) {
        if (iceServers?.some(({ urls }) => urls === 'refused')) throw new SyntaxError('invalid URL');
      }
      close(): void {
        // There is no connection.
      }
    },
  );
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test('an ICE server function is called before the first connection, and again once its result is stale', async () => {
  let asked = 0;
  const servers = new IceServers([], () => [server(`user ${(asked += 1)}`)], onFailure);
  const { list } = servers;
  await Promise.all([servers.renew(), servers.renew()]);
  expect(list).toEqual([server('user 1')]);
  vi.advanceTimersByTime(20_000);
  await servers.renew();
  expect(list).toEqual([server('user 1')]);
  vi.advanceTimersByTime(20_000);
  await servers.renew();
  expect(list).toEqual([server('user 2')]);
  expect(failures).toEqual([]);
});

test('a static list of ICE servers is used unchanged', async () => {
  const servers = new IceServers([server('ada')], null, onFailure);
  vi.advanceTimersByTime(3_600_000);
  await servers.renew();
  expect(servers.list).toEqual([server('ada')]);
});

test.each<[string, () => unknown, string]>([
  ['fails', () => Promise.reject(new Error('offline')), 'offline'],
  ['does not return an array', () => ({ urls: 'stun:x' }), 'iceServers: expected a list'],
  ['returns servers that the browser rejects', () => [{ urls: 'refused' }], 'iceServers: invalid URL'],
  ['never answers', () => new Promise(() => undefined), 'no answer within 5 seconds'],
])(
  'the previous ICE servers are kept if the function %s, and the failure is reported once',
  async (_name, ask, reason) => {
    const servers = new IceServers([server('ada')], ask as () => RTCIceServer[], onFailure);
    for (let round = 0; round < 2; round += 1) {
      vi.advanceTimersByTime(60_000);
      const renewed = servers.renew();
      await vi.advanceTimersByTimeAsync(10_000);
      await renewed;
    }
    expect(servers.list).toEqual([server('ada')]);
    expect(failures).toEqual([expect.stringContaining(reason)]);
  },
);
