import type { RaftOptions } from './interface.ts';

/** The options that select a variant of the protocol. */
export type Profile = {
  readonly [Name in keyof RaftOptions as RaftOptions[Name] extends true | undefined ? Name : never]?: true;
};

const RELEASED_SEEDS: Profile = { commitsOnResponses: true, offersCommit: true };

const LAB: Profile = {
  ...RELEASED_SEEDS,
  repeatsOnNewLink: true,
  forwardsWithJoin: true,
  retainsForTransfers: true,
};

/** The protocol variants. The library, lab, simulators and explorer all use these, so tests run what ships. */
export const PROFILES = {
  /** The lab omits some optimizations, to show commits, split votes and joint consensus as in the paper. */
  lab: LAB,
  /** An app's room. */
  room: { ...LAB, driverPlacesVotes: true, offersToAll: true, offersCommitted: true, yieldsToRival: true },
  /** Used only to replay the simulator seeds and lab links of earlier releases. */
  released: RELEASED_SEEDS,
} as const satisfies Record<string, Profile>;

export type ProfileName = keyof typeof PROFILES;
