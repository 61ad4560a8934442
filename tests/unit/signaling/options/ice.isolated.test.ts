import { afterEach, expect, test, vi } from 'vitest';
import {
  createSignalingServer,
  createTurnCredentials,
  type SignalingOptions,
} from '../../../../signaling/index.ts';
import { sendJoin, startSite } from '../../../support/signaling-site.ts';

const ALICE = 'alice-0123456789abcdef';
const HOUR_MS = 3_600_000;

afterEach(() => void vi.useRealTimers());

test('a page gets the ICE servers with fresh credentials, and new ones with a pong after an hour', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  const iceServers = [
    { urls: 'stun:192.0.2.7' },
    { urls: 'turn:192.0.2.8', username: 'own', credential: 'kept' },
    { urls: ['turn:192.0.2.7'] },
  ];
  const ice = () => ({
    servers: [iceServers[0], iceServers[1], { ...iceServers[2], ...createTurnCredentials('shared') }],
  });
  const alice = await sendJoin(await startSite({ iceServers, turnSecret: 'shared' }), ALICE, {
    circuits: false,
  });
  expect(await alice.next()).toEqual({ type: 'joined', peers: [], ice: ice() });
  const pongAfter = async (ms: number) => {
    vi.advanceTimersByTime(ms);
    alice.send({ type: 'ping' });
    return alice.next();
  };
  expect(await pongAfter(HOUR_MS)).toEqual({ type: 'pong' });
  expect(await pongAfter(1)).toEqual({ type: 'pong', ice: ice() });
  expect(await pongAfter(1)).toEqual({ type: 'pong' });
});

test.each<[object, string]>([
  [{ relay: 'no' }, 'relay: expected true or false, received "no"'],
  [{ iceServers: 'stun:a' }, 'iceServers: expected a list of 0 to 16'],
  [
    { iceServers: [{ urls: '192.0.2.7' }] },
    'iceServers.0.urls: expected a stun:, stuns:, turn: or turns: address',
  ],
  [
    { iceServers: [{ urls: 'turn:a' }], turnSecret: undefined },
    'iceServers.0: expected username and credential with a turn address, or turnSecret',
  ],
  [{ turnSecret: '' }, 'turnSecret: expected the secret of the TURN servers'],
  [{ stun: 3478 }, 'stun: expected true, false or an object such as { port: 3478 }, received 3478'],
  [{ stun: { port: '3478' } }, 'stun.port: expected an integer from 0 to 65535, received "3478"'],
  [{ stun: { host: 1 } }, 'stun.host: expected an address of this machine, received 1'],
  [{ allowedHosts: 'a' }, 'allowedHosts: expected true or a list of names'],
  [{ path: ['/a', 'b'] }, 'path: expected a path such as /live/signaling, received "b"'],
])('the options %j are rejected', (options, problem) => {
  expect(() => createSignalingServer(options as SignalingOptions)).toThrow(
    `createSignalingServer: ${problem}`,
  );
});
