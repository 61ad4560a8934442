import { abd } from './abd.ts';
import { actions } from './actions.ts';
import { backup } from './backup.ts';
import type { Benchmark } from './benchmark.ts';
import { callCost } from './call-cost.ts';
import { catchUp } from './catch-up.ts';
import { channels } from './channels.ts';
import { check } from './check.ts';
import { churn } from './churn.ts';
import { classroom } from './classroom.ts';
import { commit, commitFollower, serial } from './commit.ts';
import { compression } from './compression.ts';
import { core } from './core.ts';
import { elections } from './elections.ts';
import { failover } from './failover.ts';
import { form } from './form.ts';
import { frames } from './frames.ts';
import { goodbye } from './goodbye.ts';
import { guestBurst } from './guest-burst.ts';
import { guestCrowd } from './guest-crowd.ts';
import { guests } from './guests.ts';
import { idle } from './idle.ts';
import { jank } from './jank.ts';
import { join } from './join.ts';
import { keeper } from './keeper.ts';
import { keys } from './keys.ts';
import { lock } from './lock.ts';
import { members } from './members.ts';
import { badNetwork, network } from './network.ts';
import { page } from './page.ts';
import { peers } from './peers/devices.ts';
import { peersLocal } from './peers/one-browser.ts';
import { read } from './read.ts';
import { relayed } from './relayed.ts';
import { reload } from './reload.ts';
import { rest } from './rest.ts';
import { rewind } from './rewind.ts';
import { signaling } from './signaling.ts';
import { sim } from './sim.ts';
import { simulatedHeap } from './simulated-heap.ts';
import { size } from './size.ts';
import { soak } from './soak.ts';
import { state, writePauses } from './state.ts';
import { testNetwork } from './test-network.ts';
import { bulk, throughput } from './throughput.ts';
import { trace } from './trace.ts';
import { uplink } from './uplink/benchmark.ts';
import { views } from './views.ts';
import { watch } from './watch.ts';

/** All benchmarks, in the order in which they run and appear. */
export const BENCHMARKS: readonly Benchmark[] = [
  commit,
  commitFollower,
  throughput,
  bulk,
  read,
  serial,
  compression,
  abd,
  watch,
  views,
  lock,
  network,
  actions,
  channels,
  guests,
  guestCrowd,
  guestBurst,
  callCost,
  badNetwork,
  relayed,
  uplink,
  failover,
  elections,
  churn,
  goodbye,
  form,
  join,
  peers,
  peersLocal,
  rest,
  reload,
  catchUp,
  members,
  classroom,
  jank,
  page,
  frames,
  trace,
  idle,
  signaling,
  core,
  keys,
  sim,
  rewind,
  simulatedHeap,
  testNetwork,
  check,
  size,
  soak,
  writePauses,
  state,
  backup,
  keeper,
];
