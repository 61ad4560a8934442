const MIB = 1024 * 1024;

/** The default rate limits of the signaling server's relay. At the per-room limit, 100 MB takes six seconds. */
export const RELAY_RATES = {
  relayRoomBytesPerSecond: 16 * MIB,
  relayAddressBytesPerSecond: 32 * MIB,
  relayServerBytesPerSecond: 64 * MIB,
};
