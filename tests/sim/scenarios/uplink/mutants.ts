import { TransferProgress } from '../../../../src/shared/base/deadline.ts';
import { WriteAdmission } from '../../../../src/node/network/write-admission.ts';
import { Driver } from '../../../../src/node/driver/driver.ts';
import { CreditWindow } from '../../../../src/node/transport/credit-window.ts';
import { ReceivedPreloads } from '../../../../src/node/transport/preloads.ts';
import { patch, type TabMutant } from '../tabs/patch.ts';

const BUGS: readonly TabMutant[] = [
  {
    name: 'window-ignores-bytes',
    breaks: 'a transfer causes no election, outage or lost lock',
    bug: 'a link sends bulk data without waiting for acks',
    patchTabs: patch(CreditWindow.prototype, 'onSent', () => () => undefined),
  },
  {
    name: 'large-write-blocks-log',
    breaks: 'a transfer causes no election, outage or lost lock',
    bug: 'the leader appends every write at once, so lease renewals wait behind large ones',
    patchTabs: patch(WriteAdmission.prototype, 'offer', () => (_origin, _operation, admit) => {
      admit();
      return null;
    }),
  },
  {
    name: 'resends-while-delivering',
    breaks: 'a transfer uses its line efficiently',
    bug: 'a node resends data that its link is still delivering',
    patchTabs: patch(Driver.prototype, 'noteDelivering', () => () => undefined),
  },
  {
    name: 'timeout-ignores-progress',
    breaks: 'calls succeed without faults',
    bug: 'a default timeout expires while a transfer makes progress',
    patchTabs: patch(TransferProgress.prototype, 'onAdvanced', () => () => undefined),
  },
  {
    name: 'preload-never-freed',
    breaks: 'everything comes back after the faults',
    bug: 'a receiver keeps the preloads that its leader has discarded',
    patchTabs: patch(ReceivedPreloads.prototype, 'discard', () => () => undefined),
  },
  {
    name: 'preload-offset-ignored',
    breaks: 'log matching',
    bug: 'a receiver restores every command from the start of its preload',
    patchTabs: patch(
      ReceivedPreloads.prototype,
      'restore',
      (restore) => (message, references) =>
        restore(
          message,
          references.map((reference) => ({ ...reference, offset: 0 })),
        ),
    ),
  },
];

export const UPLINK_MUTANTS = BUGS.map((bug) => ({ ...bug, runs: 'uplink' as const }));
