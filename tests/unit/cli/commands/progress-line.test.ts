import { afterEach, expect, it, vi } from 'vitest';
import { ProgressLine } from '../../../../src/cli/commands/output.ts';

const { isTTY } = process.stderr;

afterEach(() => {
  process.stderr.isTTY = isTTY;
  vi.restoreAllMocks();
});

it('without a terminal, progress is a line on standard error every five seconds', () => {
  process.stderr.isTTY = false;
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const now = vi.spyOn(performance, 'now').mockReturnValue(60_000);
  const progress = new ProgressLine();
  for (let second = 0; second <= 12; second += 1) {
    now.mockReturnValue(60_000 + 1000 * second);
    progress.show(`second ${second}`);
  }
  progress.clear();
  expect(write.mock.calls).toEqual([['second 5\n'], ['second 10\n']]);
});
