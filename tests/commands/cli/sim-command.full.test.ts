import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { drawFaults } from '../../../src/sim/common/schedule.ts';
import { COMMAND_LIMIT_MS, commandLine, runCommand } from '../../e2e/support/command.ts';

const LIMIT = { timeout: COMMAND_LIMIT_MS };

describe('npm run sim', () => {
  it('prints a human-readable summary of a sweep', LIMIT, async () => {
    const { status, out } = await runCommand('sim', ['--seeds', '3', '--from', '5', '--nodes', '5']);
    expect(out).toMatch(/^3 seeds, \d+ steps\n\d+ s of virtual time in [\d.]+ s \(\d+ times real time\)\n/);
    expect(status).toBe(0);
  });

  it('warns about a short sweep with low coverage, and exits with status 0', LIMIT, async () => {
    const hasReplace = (seed: number) => drawFaults(seed, 'raft').some(({ kind }) => kind === 'replace');
    const seedsFrom = (first: number, length: number) => Array.from({ length }, (_, at) => first + at);
    const from = seedsFrom(1, 100_000).find((first) => !seedsFrom(first, 30).some(hasReplace));
    const { status, out } = await runCommand('sim', ['--seeds', '30', '--from', String(from)]);
    expect(out).toMatch(/^warning \(short sweep\): "replace" never happened$/m);
    expect(status).toBe(0);
  });

  it('prints a machine-readable summary of a sweep with --json', LIMIT, async () => {
    const { out } = await runCommand('sim', ['--seeds', '3', '--from', '5', '--nodes', '5', '--json']);
    expect(JSON.parse(out)).toMatchObject({ seeds: 3, violation: null, shortcomings: [] });
  });

  it(
    'exits with status 1 for a mutant, and prints the violated invariant and a command to reproduce it',
    // Two commands, one after the other.
    { timeout: 2 * COMMAND_LIMIT_MS },
    async () => {
      const { status, out } = await runCommand('sim', ['--seeds', '50', '--mutant', 'own-write-not-awaited']);
      expect(status).toBe(1);
      expect(out).toContain('VIOLATED: committed is durable on a majority');
      const repeat = /To repeat it: npm run sim -- (.*)/.exec(out)?.[1] ?? '';
      expect(repeat).toContain('--mutant own-write-not-awaited');
      const again = await runCommand('sim', repeat.split(' '));
      const reportIn = (text: string): string => text.slice(text.indexOf('VIOLATED'));
      expect(reportIn(again.out)).toBe(reportIn(out));
    },
  );

  it('--mutants shows its progress, and SIGINT ends it with status 130', LIMIT, async () => {
    const args = commandLine('sim', ['--mutants', '--max-seeds', '1', '--sweeps', '1']);
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    const [first] = (await once(child.stderr, 'data')) as [Buffer];
    child.kill('SIGINT');
    expect(await once(child, 'exit')).toEqual([130, null]);
    expect(first.toString()).toMatch(/\(1 of \d+\), sweep 1 of 1: /);
  });

  it('prints each event of a run with --trace', LIMIT, async () => {
    const { status, out } = await runCommand('sim', ['--from', '4', '--trace']);
    expect(status).toBe(0);
    expect(out).toMatch(/appendRequest in term/);
    expect(out).toMatch(/no violations, trace [0-9a-f]{16}\n$/);
  });

  it.each([
    [['--seeds', '0']],
    [['--nodes', '4']],
    [['--mutant', 'gremlin']],
    [['--profile', 'fast']],
    [['--rooms', 'own']],
    [['--rooms', 'large', '--algorithm', 'tabs']],
    [['--profile', 'lab', '--algorithm', 'tabs']],
    [['--speed', '9']],
    [['--keep', '999']],
    [['--keep', '1', '--seeds', '2']],
  ])('the command rejects %j with status 2', LIMIT, async (args) => {
    const { status, err } = await runCommand('sim', args);
    expect([status, err.includes('See npm run sim -- --help')]).toEqual([2, true]);
  });
});
