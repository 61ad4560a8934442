import type { RaftOptions } from './interface.ts';

/** The options that select a variant of the protocol. `RaftOptions` describes each one. */
export type Profile = {
  readonly [Name in keyof RaftOptions as RaftOptions[Name] extends true | undefined ? Name : never]?: true;
};

const RELEASED_SEEDS: Profile = { commitsOnResponses: true, offersCommit: true };

const LAB_SEEDS: Profile = {
  ...RELEASED_SEEDS,
  repeatsOnNewLink: true,
  forwardsWithJoin: true,
  retainsForTransfers: true,
};

const LAB: Profile = { ...LAB_SEEDS, storesIdleCommitIndex: true };

/** A room's votes move whenever tabs open and close, so each move must be short, and absent members must recover. */
export const MOVING_VOTES: Profile = {
  driverPlacesVotes: true,
  soleVoterSkipsJoint: true,
  hurriesVoterChanges: true,
  successorsNeedLog: true,
  handsOverOnStepDown: true,
  votersAskToRejoin: true,
  forgetsSilentLeader: true,
};

/** The protocol variants. The library, lab, simulators and explorer all use these, so tests run what ships. */
export const PROFILES = {
  /** The lab omits some optimizations, to show commits, split votes and joint consensus as in the paper. */
  lab: LAB,
  /** An app's room. */
  room: { ...LAB, ...MOVING_VOTES, offersToAll: true, offersCommitted: true, yieldsToRival: true },
  /** Used only to replay the simulator seeds and lab links of earlier releases. */
  released: RELEASED_SEEDS,
} as const satisfies Record<string, Profile>;

export type ProfileName = keyof typeof PROFILES | 'registers';

/**
 * The profiles of the node simulator. Its `lab` seeds omit the idle disk write, which would change the runs behind
 * existing links. For the same reason, only the `registers` seeds let ABD replicas catch up from the start.
 */
export const SEED_PROFILES: Readonly<Record<ProfileName, Profile>> = {
  ...PROFILES,
  lab: LAB_SEEDS,
  registers: LAB,
};
