import { expect, it } from 'vitest';
import { ResponseMonitor } from '../../../../../src/rooms/library/guests/client/response-monitor.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

/** `events` lists the monitor's pings and changes, each with its time. */
function start(tabs: SimTabs, firstPatienceMs = 0) {
  const clock = tabs.openTab().page;
  const startedAt = clock.now();
  const events: string[] = [];
  const note = (event: string) => events.push(`${Math.round(clock.now() - startedAt)} ${event}`);
  const ping = () => {
    note('ping');
    monitor.onPing();
  };
  const onChange = () => note(monitor.isOverdue ? 'overdue' : 'back');
  const monitor: ResponseMonitor = new ResponseMonitor({ clock, ping, onChange }, firstPatienceMs);
  return { monitor, events };
}

type Step = 'onCall' | 'onPing' | 'onHeard' | 'stopTimer' | number;

it.each<[string, number, Step[], string[]]>([
  ['sends nothing for an idle guest', 0, [], []],
  ['sends no ping if the member responds to a call quickly', 0, ['onCall', 200, 'onHeard'], []],
  [
    'is not delayed by more calls or pings',
    0,
    ['onCall', 200, 'onCall', 200, 'onPing', 900, 'onPing'],
    ['250 ping', '750 overdue'],
  ],
  ['pings at most twice a second', 0, ['onPing', 10, 'onHeard', 'onCall'], ['500 ping', '1000 overdue']],
  ['starts with the given timeout', 2000, ['onPing'], ['2000 overdue']],
  ['halves its timeout each minute, from at most six seconds', 20_000, [60_000, 'onPing'], ['63000 overdue']],
  [
    'waits twice as long as the slowest response took',
    0,
    ['onPing', 400, 'onHeard', 'onPing', 'onHeard', 'onPing'],
    ['1200 overdue'],
  ],
  [
    'no more than doubles its timeout after one long delay',
    0,
    ['onPing', 5000, 'onHeard', 'onPing'],
    ['500 overdue', '5000 back', '6000 overdue'],
  ],
  ['keeps its timeout after a response without a ping', 0, ['onCall', 'onHeard', 'onPing'], ['500 overdue']],
  ['waits at most six seconds', 6000, ['onPing', 5000, 'onHeard', 'onPing'], ['11000 overdue']],
  ['does nothing after it is stopped', 0, ['onCall', 'stopTimer'], []],
])('the response monitor %s', (_, firstPatienceMs, steps, expected) =>
  inTabs(async (tabs) => {
    const { monitor, events } = start(tabs, firstPatienceMs);
    for (const step of [...steps, 20_000])
      if (typeof step === 'number') await tabs.sleep(step);
      else monitor[step]();
    expect(events).toEqual(expected);
  })(),
);
