/** A consistency test's requests and faults over time, in milliseconds on the test history's clock. */
export interface RunChart extends Period {
  readonly lanes: readonly ChartLane[];
  readonly faults: readonly FaultPeriod[];
}

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** `answered`: a request got its answer in this slice of time. `waiting`: none did, but one was in flight or failed. */
export type SliceState = 'idle' | 'waiting' | 'answered';

/** The requests to one member, in slices of equal length. */
export interface ChartLane {
  readonly member: string;
  readonly slices: readonly SliceState[];
}

export interface FaultPeriod extends Period {
  /** A nemesis fault kind, or a `TestObstacle` kind. */
  readonly kind: string;
  readonly member: string | null;
  readonly isOfTest: boolean;
}

/** One attempt of a client. */
export interface TimedRequest extends Period {
  readonly member: string;
  readonly isAnswered: boolean;
}

/** The number of time slices per lane. It is fixed, so that a longer run does not make the chart larger. */
export const SLICES = 72;

/** Builds a chart from the first request until `toMs`. Returns null if there were no requests. */
export function runChartOf(
  requests: readonly TimedRequest[],
  faults: readonly FaultPeriod[],
  toMs: number,
): RunChart | null {
  if (requests.length === 0) return null;
  const fromMs = requests.reduce((first, request) => Math.min(first, request.fromMs), toMs - 1);
  const sliceAt = (ms: number): number =>
    Math.min(SLICES - 1, Math.floor((SLICES * (ms - fromMs)) / (toMs - fromMs)));
  const members = [...new Set(requests.map(({ member }) => member))].sort();
  const lanes = members.map((member) => {
    const slices = Array<SliceState>(SLICES).fill('idle');
    const own = requests.filter((request) => request.member === member);
    for (const request of own) slices.fill('waiting', sliceAt(request.fromMs), sliceAt(request.toMs) + 1);
    for (const request of own) if (request.isAnswered) slices[sliceAt(request.toMs)] = 'answered';
    return { member, slices };
  });
  const within = faults
    .filter((fault) => fault.toMs >= fromMs)
    .map((fault) => ({ ...fault, fromMs: Math.max(fault.fromMs, fromMs), toMs: Math.min(fault.toMs, toMs) }));
  return { fromMs, toMs, lanes, faults: within };
}
