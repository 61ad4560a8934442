/** The limits that a tab gets from its platform. Only the simulator lowers them (docs/decisions/lab.md). */
export const TAB_LIMITS = {
  /**
   * If the cluster's data is larger than this, a page waits briefly for WebRTC before it uses the relay. The relay can
   * transfer smaller data in the time that WebRTC takes to connect.
   */
  largeStateBytes: 1_000_000,
};

export type TabLimits = Readonly<typeof TAB_LIMITS>;
