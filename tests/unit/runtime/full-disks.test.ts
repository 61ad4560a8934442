import { expect, it } from 'vitest';
import { FullDisks } from '../../../src/runtime/full-disks.ts';
import { id } from '../../support/core-cluster.ts';
import { ManualClock } from '../../support/manual-clock.ts';

it('a full disk is reported every second, but not to a release that cannot read the report', () => {
  const clock = new ManualClock();
  const reports: string[] = [];
  const disks: FullDisks = new FullDisks({
    clock,
    readsReports: (member) => member === id('B'),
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
  expect(reports).toEqual(['B true', 'C false', 'B true', 'C false', 'B false', 'C false']);
});
