import { inNextTask } from '../../shared/base/next-task.ts';
import type { Web } from '../net/web.ts';
import { hasWebRtc } from '../net/needs.ts';
import { pageClock } from './page-clock.ts';

export const browserWeb: Web = {
  clock: pageClock,
  crypto,
  inNextTask,
  listen: (event, listener) => {
    addEventListener(event, listener);
    return () => removeEventListener(event, listener);
  },
  openSocket: (url) => new WebSocket(url),
  openBroadcast: (name) => new BroadcastChannel(name),
  withLock: async (name, signal, use) => navigator.locks.request(name, signal ? { signal } : {}, use),
  hasWebRtc,
  createConnection: (iceServers) => new RTCPeerConnection({ iceServers }),
};
