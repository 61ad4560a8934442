import { isOpening } from '../../../../src/tab/mesh/paths/circuit.ts';
import { ControlChannel } from '../../../../src/tab/mesh/remote/control-channel.ts';
import { CreditWindow } from '../../../../src/node/transport/credit-window.ts';
import { Remote } from '../../../../src/tab/mesh/remote/remote.ts';
import { drawTabSchedule } from '../../workload/schedule.ts';
import { patch, type TabMutant } from './patch.ts';

/** Bugs in the choice of paths, and in the paths themselves. */
export const MESH_MUTANTS: readonly TabMutant[] = [
  {
    name: 'held-after-switch',
    breaks: 'calls succeed without faults',
    bug: 'messages on a new path wait forever for the last message on the replaced path',
    patchTabs: patch(ControlChannel.prototype, 'onEnd', () => () => undefined),
  },
  {
    name: 'credit-never-returns',
    breaks: 'the status is true',
    bug: 'a circuit that has filled its window sends nothing more, and stays open',
    patchTabs: patch(CreditWindow.prototype, 'onAck', () => () => undefined),
  },
  {
    name: 'relay-only-at-first',
    breaks: 'the status is true',
    bug: 'a page rejects circuits from any page that it was connected to before',
    patchTabs: patch(Remote.prototype, 'onCircuit', (onCircuit, remote) => (payload) => {
      if (remote.memberId === null || !isOpening(payload)) onCircuit(payload);
    }),
    suits: (seed) => drawTabSchedule(seed, 'tabs').some(({ kind }) => kind === 'direct-lost'),
  },
];
