import type { Plugin } from 'esbuild';

/** Simulated tabs do not use simple-peer. It touches `localStorage` as it loads, and Node warns about that. */
export const WITHOUT_WEBRTC: Plugin = {
  name: 'without-webrtc',
  setup: (bundler) => bundler.onLoad({ filter: /simplepeer/ }, () => ({ contents: 'export default null' })),
};
