import { expect, it } from 'vitest';
import { FullDisks } from '../../../../src/node/driver/full-disks.ts';
import { id } from '../../../support/core-cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

it('a full disk is reported every second, until it has space again', () => {
  const clock = new ManualClock();
  const reports: string[] = [];
  const disks: FullDisks = new FullDisks({
    clock,
    pingAll: () => {
      for (const name of ['B', 'C']) {
        const { isDiskFull = false } = disks.marked({ type: 'ping', from: id('A'), to: id(name), nonce: 1 });
        reports.push(`${name} ${isDiskFull}`);
      }
    },
    onChange: () => undefined,
  });
  disks.setOwn(true);
  clock.advance(1000);
  disks.setOwn(false);
  clock.advance(5000);
  expect(reports).toEqual(['B true', 'C true', 'B true', 'C true', 'B false', 'C false']);
});

function rig(): { clock: ManualClock; disks: FullDisks; changes: boolean[] } {
  const clock = new ManualClock();
  const changes: boolean[] = [];
  const disks: FullDisks = new FullDisks({
    clock,
    pingAll: () => undefined,
    onChange: () => changes.push(disks.isAnyFull),
  });
  return { clock, disks, changes };
}

it('another node’s full-disk report expires three seconds after it was last repeated', () => {
  const { clock, disks, changes } = rig();
  disks.receive({ from: id('C') });
  disks.receive({ from: id('B'), isDiskFull: true });
  clock.advance(2000);
  disks.receive({ from: id('B'), isDiskFull: true });
  clock.advance(2999);
  expect([changes, disks.others]).toEqual([[true], [id('B')]]);
  clock.advance(1);
  expect([changes, disks.others]).toEqual([[true, false], []]);
});

it('only changes to the local disk’s state are announced, and closing cancels all timers', () => {
  const { clock, disks, changes } = rig();
  for (const isFull of [false, true, true, false, true]) disks.setOwn(isFull);
  expect(changes).toEqual([true, false, true]);
  disks.receive({ from: id('B'), isDiskFull: true });
  disks.close();
  expect(clock.pendingTimers).toBe(0);
});
