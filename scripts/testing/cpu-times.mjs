// Sums the records of cpu-meter.mjs.
//
//   node scripts/testing/cpu-times.mjs RECORDS   writes logs/cpu-times.txt, and prints its first lines

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../setup/setup.mjs';

const TABLE_FILE = 'logs/cpu-times.txt';
const SHOWN_FILES = 10;

/** One line for each test file, the one with the most CPU time first. */
export function tableOf(records) {
  const totals = new Map();
  for (const [, ms, file] of records.matchAll(/^(\d+)\t(.+)$/gm))
    totals.set(file, (totals.get(file) ?? 0) + Number(ms));
  return [...totals]
    .sort(([, one], [, other]) => other - one)
    .map(([file, ms]) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${file}`);
}

export function reportCpuTimes(recordsFile) {
  const table = tableOf(readFileSync(recordsFile, 'utf8'));
  writeFileSync(join(ROOT, TABLE_FILE), table.map((line) => `${line}\n`).join(''));
  if (table.length === 0) return;
  console.log(`\nThe test files that took the most CPU time (full list: ${TABLE_FILE}):`);
  console.log(table.slice(0, SHOWN_FILES).join('\n'));
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href)
  reportCpuTimes(process.argv[2]);
