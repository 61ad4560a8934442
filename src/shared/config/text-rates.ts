const MIB = 1024 * 1024;

/**
 * The default rate limits for the signaling server's text messages.
 *
 * They let the largest room connect within one second's burst. With one network interface and no STUN or TURN server, a
 * link takes about 3 KB to set up, so a tab with 256 links sends 0.8 MB. 500 members behind one address send about 10
 * MB, and 500 guests without the relay 4 MB.
 */
export const TEXT_RATES = {
  textConnectionBytesPerSecond: MIB,
  textAddressBytesPerSecond: 16 * MIB,
  textServerBytesPerSecond: 32 * MIB,
};
