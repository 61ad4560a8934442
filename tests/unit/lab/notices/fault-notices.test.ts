import { expect, test } from 'vitest';
import { isolation } from '../../../../src/instruments/proxy/presets.ts';
import type { FaultRule } from '../../../../src/lab/model/api.ts';
import { FaultNotices } from '../../../../src/lab/notices/fault-notices.ts';
import type { ShownNodeState } from '../../../../src/lab/model/view.ts';
import { elected } from '../simulated/support.ts';

/** The new notices for these rules and this state of B. */
function told(notices: FaultNotices, rules: FaultRule[], state: ShownNodeState = 'running'): string[] {
  const nodes = [
    { name: 'A', state: 'running' as const },
    { name: 'B', state },
  ];
  return notices.take({ rules, nodes }).map(({ level, text }) => `${level}: ${text}`);
}

test('an isolation’s start and end are each reported once, even if this node restarts in between', () => {
  const notices = new FaultNotices();
  expect(told(notices, isolation('B'))).toEqual([
    'warning: Fault injected: isolate (drop everything from B; drop everything to B).',
  ]);
  expect(notices.take({ rules: [], nodes: [] })).toEqual([]);
  expect(told(notices, isolation('B'))).toEqual([]);
  expect(told(notices, [])).toEqual([
    'info: Fault healed: isolate (drop everything from B; drop everything to B).',
  ]);
});

test('a second isolation and a changed rule are reported without the faults that continue', () => {
  const notices = new FaultNotices();
  const own: FaultRule = { id: 'mine', kind: 'drop', to: 'B' };
  told(notices, [own, ...isolation('B')]);
  expect(told(notices, [{ ...own, kind: 'hold' }, ...isolation('B'), ...isolation('A')])).toEqual([
    'info: Fault healed: rule “mine” (drop everything to B).',
    'warning: Fault injected: rule “mine” (hold everything to B); isolate (drop everything from A; drop everything to A).',
  ]);
});

test('a member’s state changes are reported, but not its first connection', () => {
  const notices = new FaultNotices();
  const states = ['gone', 'running', 'paused', 'stopped', 'stopped', 'running', 'gone', 'running'] as const;
  expect(states.flatMap((state) => told(notices, [], state))).toEqual([
    'warning: B was paused.',
    'warning: B crashed.',
    'info: B restarted.',
    'warning: B went offline.',
    'info: B is running again.',
  ]);
});

test('a simulated cluster lists an isolation', async () => {
  const controller = await elected();
  await controller.api.faults.preset('isolate', 'C');
  await controller.perform({ do: 'pause' });
  const faults = controller.view.notices.filter(({ isFault }) => isFault === true);
  expect(faults.map(({ text }) => text)).toEqual([
    'Fault injected: isolate (drop everything from C; drop everything to C).',
  ]);
});

test('restarting this tab’s node reports no faults for other members', () => {
  const notices = new FaultNotices();
  told(notices, []);
  notices.onLinksClosed();
  expect([...told(notices, [], 'gone'), ...told(notices, [])]).toEqual([]);
});
