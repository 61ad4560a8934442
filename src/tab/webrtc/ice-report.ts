/** The ICE diagnostics of one connection attempt. They contain no device addresses. */
export interface IceReport {
  /** The types of this tab's candidates: `host`, `srflx` from a STUN server, `relay` from a TURN server. */
  readonly own: readonly string[];
  /** The types of the other tab's candidates. */
  readonly other: readonly string[];
  /** The errors from STUN and TURN servers. Not every browser reports them. */
  readonly errors: readonly { readonly url: string; readonly code: number; readonly text: string }[];
}

/**
 * Why WebRTC does not connect two tabs. docs/troubleshooting.md says what to do about each.
 *
 * Firefox before 150 reports wrong TURN credentials as `turn-unreachable`. `local-network-permission` means that the
 * user has denied access, or has not granted it and the browser does not try the other tab's IP address. Chromium 156
 * requires it for WebRTC only with `LocalNetworkAccessChecksWebRTC` enabled.
 */
export type IceProblem =
  | 'local-network-permission'
  | 'turn-credentials'
  | 'no-ice-servers'
  | 'udp-blocked'
  | 'turn-unreachable'
  | 'no-path';

/** The STUN error for wrong or expired credentials (RFC 8489, section 14.8). */
export const UNAUTHORIZED = 401;

export function iceProblemOf(
  { own, errors }: IceReport,
  permission: PermissionState | null,
  servers: readonly RTCIceServer[],
): IceProblem {
  if (permission === 'prompt' || permission === 'denied') return 'local-network-permission';
  if (own.includes('relay')) return 'no-path';
  if (errors.some(({ code }) => code === UNAUTHORIZED)) return 'turn-credentials';
  if (servers.length === 0) return 'no-ice-servers';
  if (!own.includes('srflx')) return 'udp-blocked';
  return servers.some(({ urls }) => /(^|,)turns?:/.test(String(urls))) ? 'turn-unreachable' : 'no-path';
}

/** The `getStats()` fields needed to inspect the selected candidate pair. Firefox marks that pair with `selected`. */
type Statistic = Partial<RTCTransportStats & RTCIceCandidatePairStats> & {
  readonly selected?: boolean;
  readonly candidateType?: string;
  readonly relayProtocol?: string;
};

/** Whether one end of the selected pair of candidates is a TURN server. */
export function usesTurn(report: RTCStatsReport): boolean {
  const stats = new Map<string | undefined, Statistic>(report as ReadonlyMap<string, Statistic>);
  return [...stats.values()].some((each) => {
    const pair = each.selected === true ? each : stats.get(each.selectedCandidatePairId);
    const ends = [stats.get(pair?.localCandidateId), stats.get(pair?.remoteCandidateId)];
    return ends.some((end) => end?.candidateType === 'relay' || end?.relayProtocol !== undefined);
  });
}

/** Adds the type of the signal's ICE candidate, such as `host`, to `types` unless it is already listed. */
export function noteCandidate(types: string[], signal: object): void {
  const [, type] = / typ (\w+)/.exec(JSON.stringify(signal)) ?? [];
  if (type !== undefined && !types.includes(type)) types.push(type);
}

/**
 * Whether a signal has a candidate with an IP address, rather than an mDNS name. Tabs on one network resolve such names
 * by multicast, so they use the relay if the network isolates its devices, as guest Wi-Fi does.
 */
export function hasIpAddress(signal: object): boolean {
  return / [\da-f.:]+ \d+ typ /i.test(JSON.stringify(signal));
}
