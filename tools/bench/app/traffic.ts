/** The totals of a tab's open connections so far, sent and received. */
export interface Traffic {
  readonly atMs: number;
  readonly connections: number;
  /** The UDP payload of the candidate pairs: DTLS, SCTP and data. It has no UDP or IP headers and no ICE checks. */
  readonly bytes: number;
  readonly packets: number;
  /** The messages of the data channels. */
  readonly messages: number;
  /** The latest round trip of an ICE check, for each connection. */
  readonly roundTripsMs: readonly number[];
}

interface ChannelStats {
  readonly messagesSent?: number;
  readonly messagesReceived?: number;
}

/** Notes each connection that this page makes from now on. Returns a function that reads their statistics. */
export function observeConnections(): () => Promise<Traffic> {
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
    const channels = all.filter(({ type }) => type === 'data-channel') as ChannelStats[];
    return {
      atMs: performance.now(),
      connections: open.length,
      bytes: total(pairs.flatMap((pair) => [pair.bytesSent, pair.bytesReceived])),
      packets: total(pairs.flatMap((pair) => [pair.packetsSent, pair.packetsReceived])),
      messages: total(channels.flatMap((channel) => [channel.messagesSent, channel.messagesReceived])),
      roundTripsMs: pairs.flatMap(({ nominated, currentRoundTripTime }) =>
        nominated === true && currentRoundTripTime !== undefined ? [1000 * currentRoundTripTime] : [],
      ),
    };
  };
}

function total(counts: readonly (number | undefined)[]): number {
  return counts.reduce<number>((sum, count = 0) => sum + count, 0);
}
