import type { RaftOptions } from './interface.ts';

/** The options that select a variant of the protocol. `RaftOptions` describes each one. */
export type Profile = {
  readonly [Name in keyof RaftOptions as RaftOptions[Name] extends true | undefined ? Name : never]?: true;
};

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
  lab: {},
  /** An app's room. */
  room: { ...MOVING_VOTES, offersToAll: true, offersCommitted: true, yieldsToRival: true },
} as const satisfies Record<string, Profile>;

export type ProfileName = keyof typeof PROFILES;
