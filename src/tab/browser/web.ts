import type { Web } from '../net/web.ts';
import { hasWebRtc } from '../net/needs.ts';
import { pageClock } from './page-clock.ts';

const waiting = new Set<() => void>();
let channel: MessageChannel | undefined;

/** Calls back once, after the tasks that are queued now. */
function inNextTask(callback: () => void): void {
  if (waiting.size === 0) {
    const { port1, port2 } = (channel ??= new MessageChannel());
    port1.onmessage = () => {
      port1.onmessage = null;
      const due = [...waiting];
      waiting.clear();
      for (const each of due) each();
    };
    port2.postMessage(null);
  }
  waiting.add(callback);
}

export const browserWeb: Web = {
  clock: pageClock,
  // Read lazily, because Node 18 has no global `crypto` and may load this module for server-side rendering.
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
