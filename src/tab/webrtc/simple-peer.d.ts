// The builds resolve this name with scripts/package/peer-aliases.mjs. For tests and tools that load the sources directly,
// package.json maps it to the prebuilt bundle in a browser, and to the package itself in Node.
declare module '#simple-peer' {
  import type SimplePeer from 'simple-peer';

  const Peer: SimplePeer.SimplePeer;
  export default Peer;
}
