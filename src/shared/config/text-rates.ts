const MIB = 1024 * 1024;

/** The default rate limits for the signaling server's text messages (docs/decisions/signaling.md). */
export const TEXT_RATES = {
  textConnectionBytesPerSecond: MIB,
  textAddressBytesPerSecond: 16 * MIB,
  textServerBytesPerSecond: 32 * MIB,
};
