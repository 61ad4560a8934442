// package.json maps this name. Browsers get the prebuilt bundle, which needs no Node polyfills. Node gets the package
// itself, because that bundle reads `localStorage`, at which Node 26 prints a warning.
declare module '#simple-peer' {
  import type SimplePeer from 'simple-peer';

  const Peer: SimplePeer.SimplePeer;
  export default Peer;
}
