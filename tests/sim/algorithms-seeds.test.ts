import { SEED_RANGES } from '../../tools/coverage/seed-ranges.ts';
import { describeSeeds, gatePartOf } from './support/seeds.ts';

describeSeeds(SEED_RANGES.filter(({ algorithm }) => algorithm !== 'days').map(gatePartOf));

describeSeeds([
  // A second tab takes the place of the fifth browser in a full cluster.
  { algorithm: 'tabs', rooms: 'own', nodes: 5, from: 418_338_213, seeds: 1 },
  // A stand-in is the only node on the other side of a fork.
  { algorithm: 'advice', rooms: 'own', nodes: 3, from: 9_400_913, seeds: 1 },
  // A tab without a quorum finds two successors, and only one has its writes.
  { algorithm: 'advice', rooms: 'own', nodes: 3, from: 59_410_506, seeds: 1 },
  // Only a closed copy has the writes that a reverted voter has lost.
  { algorithm: 'copies', rooms: 'own', nodes: 3, from: 418_338_917, seeds: 1 },
  // A page's list of its peers arrives after its goodbye.
  { algorithm: 'copies', nodes: 3, from: 700_151, seeds: 1 },
]);

describeSeeds([
  // The leader shares an office with a voter, and writes faster than its uplink carries.
  { algorithm: 'uplink', nodes: 3, from: 193, seeds: 1 },
  // A tab reloads while its large write is waiting at the leader.
  { algorithm: 'uplink', nodes: 3, from: 223, seeds: 1 },
  // An import's first transaction just fits the link, and the second is preloaded.
  { algorithm: 'uplink', nodes: 3, from: 270_672, seeds: 1 },
  // Two links share a full uplink, and the longer path's window grows far larger than the other's.
  { algorithm: 'uplink', nodes: 3, from: 500_326, seeds: 1 },
  // The queue of a full uplink stays empty for over a second, which is a few round trips.
  { algorithm: 'uplink', nodes: 3, from: 500_140, seeds: 1 },
  // One link finishes a large transaction early, while the others still fill the uplink.
  { algorithm: 'uplink', nodes: 3, from: 610_131, seeds: 1 },
]);

// A guest's welcome waits through a sleep that its clock shows as short.
describeSeeds([{ algorithm: 'guests', rooms: 'own', nodes: 3, from: 146, seeds: 1 }]);

// One of four learners is cut off while the room is idle.
describeSeeds([{ algorithm: 'rest', nodes: 3, from: 70_051, seeds: 1 }]);

// The run's last action returns to its caller before another tab's view shows it.
describeSeeds([{ algorithm: 'tabs', rooms: 'own', nodes: 3, from: 144_011_878, seeds: 1 }]);

// The run ends with an ephemeral key that the leader owns.
describeSeeds([{ algorithm: 'both', nodes: 3, from: 34, seeds: 1 }]);

// The tab that writes the hot key reaches its lowered limit on pending requests, and rejects its observer's update.
describeSeeds([{ algorithm: 'tabs', nodes: 3, from: 24, seeds: 1 }]);

// A removed member's node ends after it has rejected only the first of two lock requests.
describeSeeds([{ algorithm: 'tabs', rooms: 'own', nodes: 5, from: 717_518_687, seeds: 1 }]);

// A user starts anew while the only other room's tab, which has just come back online, is still connecting.
describeSeeds([{ algorithm: 'advice', rooms: 'own', nodes: 3, from: 651_569_378, seeds: 1 }]);
