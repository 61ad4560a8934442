/** Runs in a page. Its later WebRTC connections use only TURN. Without a TURN server, they find no path. */
export function forceTurn(): void {
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super({ ...configuration, iceTransportPolicy: 'relay' });
    }
  };
}
