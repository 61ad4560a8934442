import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { MUTANTS } from '../sim/catalog.ts';
import { STEP_MUTANTS, UNREADABLE_MUTANT, UNRECEIVED_MUTANT } from '../support/interrupted/mutants.ts';
import { KEEPER_MUTANTS } from '../support/keeper/mutants.ts';
import { SIGHTING_MUTANTS } from '../support/sighting-mutants.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const DECISIONS = join(ROOT, 'docs', 'decisions');
const MUTANT_NAMES = [
  ...[...MUTANTS, ...STEP_MUTANTS, UNREADABLE_MUTANT, UNRECEIVED_MUTANT].map(({ name }) => name),
  ...Object.keys(KEEPER_MUTANTS),
  ...Object.values(SIGHTING_MUTANTS).map(({ name }) => name),
];

const SECTIONS = readdirSync(DECISIONS).flatMap((page) => {
  const [, section] = readFileSync(join(DECISIONS, page), 'utf8').split(/^## Assumptions\r?$/m);
  return section === undefined ? [] : { page, section };
});

/** All code spans in a row's last cell must be paths or mutants. */
function problemsOf(row: string): string[] {
  const cell = row.split('|').at(-2) ?? '';
  const guards = Array.from(cell.matchAll(/`([^`]+)`/g), ([, name = '']) => name);
  if (guards.length === 0) return [`no guard: ${row}`];
  return guards.filter(
    (name) => !(name.includes('/') ? existsSync(join(ROOT, name)) : MUTANT_NAMES.includes(name)),
  );
}

test.each(SECTIONS)('each assumption in $page names guards that exist', ({ section }) => {
  const [header, , ...rows] = section.match(/^\|.*\|/gm) ?? [];
  expect(header).toBe('| Assumption | Guard |');
  expect(rows).not.toEqual([]);
  expect(rows.flatMap(problemsOf)).toEqual([]);
});

test('the check finds the tables, and rejects a missing path, mutant or guard', () => {
  expect(SECTIONS).not.toEqual([]);
  expect(problemsOf('| A | `src/gone.ts`, mutants `lease-read` and `gone` |')).toEqual([
    'src/gone.ts',
    'gone',
  ]);
  expect(problemsOf('| A | a test |')).toHaveLength(1);
});
