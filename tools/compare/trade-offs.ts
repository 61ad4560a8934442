import type { Party } from './play/measures.ts';

/** A cost that we have decided to accept. It excuses only the listed measures, for one party, in the listed cells. */
export interface TradeOff {
  /** The commit of the baseline release, as in tests/support/releases.ts. */
  readonly against: string;
  /** Whole names, as the report prints them. Patterns are not allowed. */
  readonly cells: readonly string[];
  readonly whoPays: Party;
  /** Whole names, as the report prints them in quotes. */
  readonly measures: readonly string[];
  /** What users get in return. */
  readonly why: string;
}

const V0_8_0 = 'e5183ee2';
const V0_9_0 = '6fbc178d';
const V1_0_0 = '2df6dd4e';

/** The cells in which a slow or distant member falls behind. */
const LAGGING_CELLS = [
  'autosave/three/slow-phone',
  'autosave/learner/slow-phone',
  'autosave/guests/slow-phone',
  'autosave/keeper/slow-phone',
  'autosave/learners/throttled',
  'autosave/learner/distant',
  'import/three/slow-phone',
  'import/learner/slow-phone',
  'import/guests/slow-phone',
  'import/keeper/slow-phone',
  'import/learner+new-leader/slow-phone',
  'import/learner/throttled',
  'import/learners/throttled',
  'import/three/distant',
  'import/learner/distant',
  'import/guests/distant',
  'import/keeper/distant',
];
const PHONE_IS_NEEDED_CELLS = ['autosave/three/phone-is-needed', 'import/three/phone-is-needed'];
const STALLED_HOST_CELLS = [
  'light/guests/stall',
  'light/guests+old-leader/stall',
  'light/guests+new-leader/stall',
  'autosave/guests/stall',
];
/** A member's calls, and the values that it receives through the log. */
const MEMBER_WAITS = [
  'small write',
  'transaction',
  'lock request',
  'presence.set',
  'presence appears',
  'note appears',
];

/** One entry for each party. */
function paidBy(parties: readonly Party[], tradeOff: Omit<TradeOff, 'whoPays'>): TradeOff[] {
  return parties.map((whoPays) => ({ ...tradeOff, whoPays }));
}

const AGAINST_1_0_0: readonly TradeOff[] = [
  {
    against: V1_0_0,
    cells: ['import/three/long-absence'],
    whoPays: 'troubled',
    measures: ['watch starts'],
    why: 'A watch waits for a majority however long that takes, instead of starting with keys that have been deleted.',
  },
];

const AGAINST_0_9_0: readonly TradeOff[] = [
  {
    against: V0_9_0,
    cells: LAGGING_CELLS,
    whoPays: 'troubled',
    measures: [
      ...MEMBER_WAITS,
      'action',
      'vote appears',
      'list turns the page',
      'list stays on the previous page',
    ],
    why: 'The room no longer waits for a slow member, so that member and its guests wait until it has caught up.',
  },
  {
    against: V0_9_0,
    cells: LAGGING_CELLS,
    whoPays: 'observers',
    measures: ['presence appears'],
    why: 'A lagging member sends its next presence value only after it has applied the previous one.',
  },
  {
    against: V0_9_0,
    cells: ['autosave/learners/throttled', 'import/learner/throttled', 'import/learners/throttled'],
    whoPays: 'troubled',
    measures: MEMBER_WAITS.map((wait) => `${wait}: still waiting at the end`),
    why: 'At 100 kbit/s, catching up takes longer than the minute that a cell allows.',
  },
  {
    against: V0_9_0,
    cells: ['import/learner/throttled', 'import/learners/throttled'],
    whoPays: 'observers',
    measures: ['presence appears: still waiting at the end'],
    why: 'At 100 kbit/s, catching up takes longer than the minute that a cell allows.',
  },
  {
    against: V0_9_0,
    cells: ['autosave/learner/phone-joins'],
    whoPays: 'troubled',
    measures: ['autosave appears', 'note appears', 'presence appears'],
    why: 'The room no longer slows down for a phone that joins, so the phone has more to download.',
  },
  ...paidBy(['troubled', 'observers'], {
    against: V0_9_0,
    cells: PHONE_IS_NEEDED_CELLS,
    measures: [...MEMBER_WAITS, 'presence vanishes'],
    why: 'The room does not wait for a slow voter in advance. If the quorum comes to need it, the room waits then, and leases can expire.',
  }),
  {
    against: V0_9_0,
    cells: ['import/three/phone-is-needed'],
    whoPays: 'others',
    measures: [
      'small write',
      'lock request',
      'small write is pending 5 s after the last edit',
      'lock request is pending 5 s after the last edit',
    ],
    why: 'The import no longer waits for the slow voter, so later calls do, once the quorum needs that voter.',
  },
  {
    against: V0_9_0,
    cells: ['import/guests/sleep'],
    whoPays: 'troubled',
    measures: ['watch restarts with the current state'],
    why: 'The import no longer waits for the sleeping host, so it exceeds the history before the guest has found another.',
  },
  ...paidBy(['troubled', 'observers'], {
    against: V0_9_0,
    cells: STALLED_HOST_CELLS,
    measures: ['channel value is lost'],
    why: 'The values that a stalled host delays are dropped once newer ones have arrived, so a cursor never jumps back.',
  }),
  {
    against: V0_9_0,
    cells: ['import/two/long-absence', 'import/three/long-absence'],
    whoPays: 'troubled',
    measures: ['watch starts'],
    why: 'A returning member’s watch waits for the room, instead of starting with the values of a removed replica.',
  },
];

const AGAINST_0_8_0: readonly TradeOff[] = [
  {
    against: V0_8_0,
    cells: ['import/three/office', 'import/learner/office'],
    whoPays: 'others',
    measures: [...MEMBER_WAITS, 'import', 'import appears'],
    why: 'An office writes only as fast as its uplink carries, so its remote members keep up.',
  },
  ...paidBy(['troubled', 'observers'], {
    against: V0_8_0,
    cells: [
      'import/learner/slow-phone',
      'import/keeper/slow-phone',
      'import/learner+new-leader/slow-phone',
      'import/learner/throttled',
      'import/learners/throttled',
      'import/keeper/distant',
      'import/three/phone-is-needed',
    ],
    measures: ['presence appears'],
    why: 'A write gives a slow member no extra time to keep up, so more of that member’s presence values wait behind the import.',
  }),
  ...paidBy(['troubled', 'observers'], {
    against: V0_8_0,
    cells: STALLED_HOST_CELLS,
    measures: ['channel value is lost'],
    why: 'A guest leaves a silent host after two seconds, so that its actions continue. The values that this host still holds are dropped.',
  }),
  ...paidBy(['troubled', 'observers'], {
    against: V0_8_0,
    cells: ['light/guests+new-leader/stall'],
    measures: ['channel value is out of order', 'presence goes backward', 'presence vanishes'],
    why: 'A guest leaves a silent host after two seconds, but members of 0.8.0 cannot fence its old connection. This ends when they reload.',
  }),
  {
    against: V0_8_0,
    cells: ['light/guests/sleep', 'import/guests/sleep'],
    whoPays: 'troubled',
    measures: ['channel value arrives'],
    why: 'A host that wakes up receives the values that were sent to it while it slept, in order.',
  },
  {
    against: V0_8_0,
    cells: ['import/three/long-absence'],
    whoPays: 'troubled',
    measures: ['watch starts'],
    why: 'A watch waits while its tab connects, instead of starting with the values of a replica that may have been removed.',
  },
];

/** See docs/testing/comparison.md. */
export const TRADE_OFFS: readonly TradeOff[] = [...AGAINST_1_0_0, ...AGAINST_0_9_0, ...AGAINST_0_8_0];

/** The trade-offs that apply to a cell when the baseline is the commit `hash`. */
export function tradeOffsFor(cell: string, hash: string, all = TRADE_OFFS): TradeOff[] {
  return all.filter(({ against, cells }) => hash.startsWith(against) && cells.includes(cell));
}
