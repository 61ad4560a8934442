/**
 * Notes each connection that this page makes from now on. Returns a function that reads the latest round trip of an ICE
 * check on each open connection, in milliseconds.
 */
export function observeRoundTrips(): () => Promise<number[]> {
  const connections: RTCPeerConnection[] = [];
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      connections.push(this);
    }
  };
  return async () => {
    const open = connections.filter(({ signalingState }) => signalingState !== 'closed');
    const reports = await Promise.all(open.map((connection) => connection.getStats()));
    const all = reports.flatMap((report) => [...report.values()] as RTCStats[]);
    const pairs = all.filter(({ type }) => type === 'candidate-pair') as RTCIceCandidatePairStats[];
    return pairs.flatMap(({ nominated, currentRoundTripTime }) =>
      nominated === true && currentRoundTripTime !== undefined ? [1000 * currentRoundTripTime] : [],
    );
  };
}
