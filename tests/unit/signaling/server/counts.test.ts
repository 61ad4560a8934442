import { expect, test } from 'vitest';
import { Counts } from '../../../../signaling/server/counts.ts';

function metricsOf(counts: Counts): string {
  const { relay, text, stun, refused } = counts;
  return counts.toMetrics({ connections: 0, rooms: 0, peers: 0, relay, text, stun, refused }, 0);
}

const nonzeroSamplesOf = (counts: Counts): string[] =>
  metricsOf(counts)
    .split('\n')
    .filter((line) => !/^#|^$| 0$/.test(line));

test('all metrics start at zero', () => {
  expect(nonzeroSamplesOf(new Counts())).toEqual([]);
});

test('each metric has a help text, a type and samples, in the format of Prometheus', () => {
  for (const metric of metricsOf(new Counts()).split(/(?=# HELP)/))
    expect(metric).toMatch(
      /^# HELP (tabraft_\w+) [A-Z].*\.\n# TYPE \1 (gauge|counter)\n(\1(\{[a-z]+="[a-z-]+"\})? 0\n)+$/,
    );
});

test('messages are counted by type, and rejections by code', () => {
  const counts = new Counts();
  for (const type of ['join', 'ping', 'ping'] as const) counts.receive(type);
  counts.reject('malformed');
  counts.reject('malformed');
  expect(nonzeroSamplesOf(counts)).toEqual([
    'tabraft_messages_total{type="join"} 1',
    'tabraft_messages_total{type="ping"} 2',
    'tabraft_refusals_total{code="malformed"} 2',
  ]);
});
