import { actions } from './actions.ts';
import { algorithms } from './algorithms.ts';
import { backup } from './backup.ts';
import type { Benchmark } from './benchmark.ts';
import { catchUp } from './catch-up.ts';
import { check } from './check.ts';
import { commit } from './commit.ts';
import { etcd } from './etcd/benchmark.ts';
import { form } from './form.ts';
import { idle } from './idle.ts';
import { interfaces } from './interfaces/benchmark.ts';
import { lock } from './lock.ts';
import { peers } from './peers/devices.ts';
import { peersLocal } from './peers/one-browser.ts';
import { read } from './read.ts';
import { relayed } from './relayed.ts';
import { sim } from './sim.ts';
import { size } from './size.ts';
import { testNetwork } from './test-network.ts';
import { throughput } from './throughput.ts';
import { uplink } from './uplink/benchmark.ts';

/** One benchmark for each thing that users wait for, in the order in which they run and appear. */
export const BENCHMARKS: readonly Benchmark[] = [
  commit,
  throughput,
  etcd,
  read,
  lock,
  actions,
  relayed,
  uplink,
  form,
  catchUp,
  peers,
  peersLocal,
  backup,
  idle,
  sim,
  algorithms,
  testNetwork,
  check,
  interfaces,
  size,
];
