import { expect, it } from 'vitest';
import { MAX_REPLIES } from '../../../src/core/session/machine.ts';
import { CommandQueue, type QueuedCommand } from '../../../src/runtime/command-queue.ts';
import { SendWindow } from '../../../src/runtime/send-window.ts';

const queue = new CommandQueue();
const COMMANDS = Array.from({ length: 30 }, () => queue.add(new Uint8Array(1), 0, () => undefined));
const commandWith = (fields: Partial<QueuedCommand>): QueuedCommand => ({
  ...(COMMANDS[0] ?? expect.fail()),
  ...fields,
});
const admittedBy = (window: SendWindow): number =>
  COMMANDS.filter((command) => window.admits(command, 1, 0)).length;

it('the window has eight commands after a gap, grows with each success, and has no limit once idle', () => {
  const window = new SendWindow();
  const steps = [
    () => window.onGap(),
    () => window.onGap(3),
    () => window.onApplied(4),
    () => window.onApplied(2),
    () => window.onGap(1),
    () => window.onIdle(),
  ];
  expect(admittedBy(window)).toBe(30);
  const sizes = steps.map((step) => {
    step();
    return admittedBy(window);
  });
  expect(sizes).toEqual([8, 11, 13, 14, 12, 30]);
  expect(window.round).toBe(3);
});

const MEBIBYTE = 1024 * 1024;

it.each<[string, Partial<QueuedCommand>, number, boolean]>([
  ['a new command below 2 MiB in flight', {}, 2 * MEBIBYTE - 1, true],
  ['a new command at 2 MiB in flight', {}, 2 * MEBIBYTE, false],
  ['a retry at 2 MiB in flight', { attempts: 1 }, 2 * MEBIBYTE, true],
  ['an eighth copy', { inFlight: 7 }, 0, true],
  ['a ninth copy', { inFlight: 8 }, 0, false],
  ['a copy beside 16 KiB of copies', { inFlight: 2, bytes: new Uint8Array(8192) }, 0, true],
  ['a copy beside more', { inFlight: 2, bytes: new Uint8Array(8193) }, 0, false],
  ['the last command whose reply is kept', { sequence: 5 + MAX_REPLIES }, 0, true],
  ['the command after it', { sequence: 6 + MAX_REPLIES }, 0, false],
])('the window decides on %s', (_, fields, sentBytes, isAdmitted) => {
  expect(new SendWindow().admits(commandWith(fields), 5, sentBytes)).toBe(isAdmitted);
});

it('a command awaits its reply only if it is applied and a request is in flight', () => {
  const window = new SendWindow();
  window.onApplied(5);
  const commands = [
    { sequence: 5, inFlight: 1 },
    { sequence: 5, inFlight: 0 },
    { sequence: 6, inFlight: 1 },
  ];
  expect(commands.map((fields) => window.awaitsReply(commandWith(fields)))).toEqual([true, false, false]);
});
