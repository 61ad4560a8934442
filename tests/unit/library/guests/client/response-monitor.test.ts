import { expect, it } from 'vitest';
import { ResponseMonitor } from '../../../../../src/library/guests/client/response-monitor.ts';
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
  ['starts with the patience that it is given', 2000, ['onPing'], ['2000 overdue']],
  [
    'halves its patience each minute, from at most six seconds',
    20_000,
    [60_000, 'onPing'],
    ['63000 overdue'],
  ],
  [
    'allows twice the slowest response',
    0,
    ['onPing', 400, 'onHeard', 'onPing', 'onHeard', 'onPing'],
    ['1200 overdue'],
  ],
  [
    'only doubles its patience after one long gap',
    0,
    ['onPing', 5000, 'onHeard', 'onPing'],
    ['500 overdue', '5000 back', '6000 overdue'],
  ],
  ['learns nothing from a response without a ping', 0, ['onCall', 'onHeard', 'onPing'], ['500 overdue']],
  ['allows at most six seconds', 6000, ['onPing', 5000, 'onHeard', 'onPing'], ['11000 overdue']],
  ['is silent once it is stopped', 0, ['onCall', 'stopTimer'], []],
])('the response monitor %s', (_, firstPatienceMs, steps, expected) =>
  inTabs(async (tabs) => {
    const { monitor, events } = start(tabs, firstPatienceMs);
    for (const step of [...steps, 20_000])
      if (typeof step === 'number') await tabs.sleep(step);
      else monitor[step]();
    expect(events).toEqual(expected);
  })(),
);
