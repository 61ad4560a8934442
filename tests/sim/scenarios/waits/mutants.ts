import { SharedData } from '../../../../src/tab/data/writes/shared-data.ts';
import { LongWaits } from '../../../../src/tab/data/calls/long-waits.ts';
import { Lease } from '../../../../src/node/session/lease.ts';
import { patch, type TabMutant } from '../tabs/patch.ts';

const BUGS: readonly TabMutant[] = [
  {
    name: 'lease-of-fixed-length',
    breaks: 'a call is prompt',
    bug: 'a lease lasts ten seconds, however long the round trip is',
    patchTabs: patch(Lease.prototype, 'open', (open, lease) => (timeoutMs, done) => {
      Object.assign(Reflect.get(lease, 'deps') as object, { roundTripMs: () => 0 });
      open(timeoutMs, done);
    }),
  },
  {
    name: 'guest-served-in-fixed-time',
    breaks: 'a call is prompt',
    bug: 'a member gives each read and write for a guest five seconds',
    patchTabs: patch(SharedData.prototype, 'withOwnTimeout', () => (call) => call(5000)),
  },
  {
    name: 'waits-in-silence',
    breaks: 'a wait has a reason',
    bug: 'the status does not mention a long-pending call',
    patchTabs: patch(LongWaits.prototype, 'begin', () => () => () => undefined),
  },
];

export const WAIT_MUTANTS = BUGS.map((bug) => ({ ...bug, runs: 'waits' as const }));
