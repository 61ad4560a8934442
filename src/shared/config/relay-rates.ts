const MIB = 1024 * 1024;

/** The default byte rates of the signaling server's relay. A room's rate carries a state of 100 MB in six seconds. */
export const RELAY_RATES = {
  relayRoomBytesPerSecond: 16 * MIB,
  relayAddressBytesPerSecond: 32 * MIB,
  relayServerBytesPerSecond: 64 * MIB,
};
