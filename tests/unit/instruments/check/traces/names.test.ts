import { expect, it } from 'vitest';
import { DURABILITY_RULES } from '../../../../../src/instruments/check/traces/durability.ts';
import { TRACE_INVARIANTS } from '../../../../../src/instruments/check/traces/trace-invariants.ts';

it('each rule has its own name, by which reports group violations, and cites the paper', () => {
  const rules = [...Object.values(TRACE_INVARIANTS), ...Object.values(DURABILITY_RULES)];
  expect(new Set(rules.map(({ name }) => name)).size).toBe(rules.length);
  for (const { name, section } of rules) {
    expect(name).toMatch(/^[a-z]+( [a-z]+)+$/);
    expect(section).toMatch(/^(§[\d.]+|Figure \d)$/);
  }
  for (const { about } of Object.values(TRACE_INVARIANTS)) expect(about).toMatch(/^[a-z].* /);
});
