import { drawOne, nextFraction, type Random } from '../../core/common/random.ts';

const STRIKES = [
  'isolate',
  'split',
  'cut-link',
  'crash',
  'bounce',
  'pause',
  'crash-all',
  'pause-all',
] as const;

/** One seed's faults and rates. Times are in multiples of the module's pace, and rates are probabilities. */
export interface Mix {
  readonly duration: number;
  readonly loss: number;
  readonly duplication: number;
  readonly late: number;
  readonly lateness: number;
  readonly strikes: readonly (typeof STRIKES)[number][];
  /** The longest time between two strikes. */
  readonly interval: number;
  /** The longest time until a bounced node is back. */
  readonly downtime: number;
  readonly clients: number;
  /** The longest time between a client's calls. */
  readonly think: number;
  readonly reads: number;
  /** Whether a client calls all members at once. */
  readonly hasVolleys: boolean;
  /** Chooses the message type that the triggers watch, as a fraction of the types seen so far. */
  readonly type: number;
  readonly bounceAfterType: number;
  /** Whether that happens only to the last member, so that the others' work goes on. */
  readonly bouncesOne: boolean;
  readonly isolateOnRole: number;
  /** How many hops after its new role a member may be isolated. */
  readonly hops: readonly number[];
  /** How many writes an isolated member may get. */
  readonly crowds: readonly number[];
  readonly isolateOnAnswer: number;
  readonly crashOnAnswer: number;
}

export const CALM: Mix = {
  duration: 20,
  loss: 0,
  duplication: 0,
  late: 0,
  lateness: 0,
  strikes: [],
  interval: 0,
  downtime: 0.1,
  clients: 4,
  think: 0.5,
  reads: 0.5,
  hasVolleys: false,
  type: 0,
  bounceAfterType: 0,
  bouncesOne: false,
  isolateOnRole: 0,
  hops: [0],
  crowds: [0],
  isolateOnAnswer: 0,
  crashOnAnswer: 0,
};

/**
 * Each seed has one theme, and draws its own subset of faults within it, because a bug often needs some faults to be
 * absent (swarm testing, Groce et al. 2012).
 */
export function drawMix(random: Random): Mix {
  const pick = <const T>(...choices: T[]): T => drawOne(random, choices) as T;
  const base = { ...CALM, type: nextFraction(random), downtime: pick(0.001, 0.001, 0.1) };
  switch (pick('chase', 'chase', 'race', 'race', 'race', 'fog', 'fog', 'amnesia', 'any', 'any')) {
    // Isolates whichever member takes on a role, while the other clients are nearly silent, so that histories diverge.
    case 'chase':
      return {
        ...base,
        clients: 1,
        think: pick(4, 20),
        isolateOnRole: pick(0.7, 0.9),
        hops: pick([0], [0, 0, 4], [0, 2, 4]),
        crowds: pick([1], [0, 1], [1, 3]),
        isolateOnAnswer: pick(0.5, 1),
      };
    // Members act at the same moment, over a network that is about as slow as their timeouts.
    case 'race':
      return {
        ...base,
        loss: pick(0, 0.1, 0.3),
        late: pick(0.3, 0.6, 1),
        lateness: pick(0.2, 0.2, 0.5, 1.2),
        strikes: pick([], ['pause-all']),
        interval: 1,
        clients: 1,
        think: pick(0.5, 2),
        reads: pick(0, 0.3),
        hasVolleys: true,
        bounceAfterType: pick(0, 0.5, 1),
        bouncesOne: pick(true, true, false),
        isolateOnRole: pick(0, 0, 0, 0.3),
      };
    // Many messages are lost or arrive after their sender has given up, so that attempts overlap.
    case 'fog':
      return {
        ...base,
        duration: 30,
        loss: pick(0.3, 0.4, 0.5),
        duplication: pick(0, 0.1),
        late: pick(0.5, 1),
        lateness: pick(1.3, 1.5),
        clients: 1,
        think: pick(4, 20),
      };
    // Members crash just after they have told someone something.
    case 'amnesia':
      return {
        ...base,
        duration: 8,
        think: pick(0.05, 0.3),
        crashOnAnswer: pick(0.03, 0.1),
        loss: pick(0, 0.1),
      };
    case 'any':
      return {
        ...base,
        loss: pick(0, 0, 0.05, 0.3),
        duplication: pick(0, 0.1),
        late: pick(0, 0.02, 0.2),
        lateness: 3,
        strikes: STRIKES.filter(() => nextFraction(random) < 0.35),
        interval: pick(1, 4, 8),
        think: pick(0.5, 1, 4, 10),
        reads: pick(0.2, 0.5),
        bounceAfterType: pick(0, 0, 0, 0.2, 1),
        isolateOnRole: pick(0, 0.6, 0.9),
        hops: [0, 0, 1, 2, 4],
        crowds: pick([0], [0, 1], [0, 2, 8]),
        isolateOnAnswer: pick(0, 0, 0, 0.3),
      };
  }
}
