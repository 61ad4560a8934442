import { pageClock } from './page-clock.ts';
import type { Web } from '../net/web.ts';
import { hasWebRtc } from '../net/needs.ts';
import { inNextTask } from './next-task.ts';

export const browserWeb: Web = {
  clock: pageClock,
  // Node 18 has no such global, and may load this module to render a page.
  get crypto() {
    return crypto;
  },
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
