import { expect, it } from 'vitest';
import { MAX_REPLIES } from '../../../../src/core/session/machine.ts';
import { Batch, CommandQueue } from '../../../../src/node/session/command-queue.ts';
import { SendWindow } from '../../../../src/node/session/send-window.ts';

const queue = new CommandQueue();
const COMMAND = { bytes: new Uint8Array(1), deadline: 0, onResult: () => undefined };
const COMMANDS = Array.from({ length: 30 }, () => queue.add(COMMAND));
const commandWith = (fields: Partial<Batch>): Batch => Object.assign(new Batch(1, COMMAND), fields);
const admittedBy = (window: SendWindow): number =>
  COMMANDS.filter((command) => window.admits(command, 1, 0)).length;

it('the send window shrinks to eight commands after a gap, grows on success, and is unlimited once idle', () => {
  const window = new SendWindow();
  const steps = [
    () => window.onGap(),
    () => window.onGap(3),
    () => window.onApplied(new Batch(4, COMMAND)),
    () => window.onApplied(new Batch(2, COMMAND)),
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

it.each<[string, Partial<Batch>, number, boolean]>([
  ['a new command with less than 2 MiB in flight', {}, 2 * MEBIBYTE - 1, true],
  ['a new command with 2 MiB in flight', {}, 2 * MEBIBYTE, false],
  ['a retry with 2 MiB in flight', { isAdmitted: true }, 2 * MEBIBYTE, true],
  ['an eighth concurrent attempt', { inFlight: 7 }, 0, true],
  ['a ninth concurrent attempt', { inFlight: 8 }, 0, false],
  ['a retry with 16 KiB of earlier attempts in flight', { inFlight: 2, bytes: 8192 }, 0, true],
  ['a retry with over 16 KiB of earlier attempts in flight', { inFlight: 2, bytes: 8193 }, 0, false],
  ['the last command that fits in the reply cache', { sequence: 5 + MAX_REPLIES }, 0, true],
  ['the first command that does not fit in the reply cache', { sequence: 6 + MAX_REPLIES }, 0, false],
])('the send window correctly admits or blocks %s', (_, fields, sentBytes, isAdmitted) => {
  expect(new SendWindow().admits(commandWith(fields), 5, sentBytes)).toBe(isAdmitted);
});

it('a command awaits its reply only if a request is in flight, and it is applied or was sent since the last gap', () => {
  const window = new SendWindow();
  window.onApplied(new Batch(5, COMMAND));
  window.onGap();
  const commands = [
    { sequence: 5, inFlight: 1 },
    { sequence: 5, inFlight: 0 },
    { sequence: 6, inFlight: 1 },
    { sequence: 6, inFlight: 1, round: 1 },
    { sequence: 6, inFlight: 0, round: 1 },
  ];
  expect(commands.map((fields) => window.awaitsReply(commandWith(fields)))).toEqual([
    true,
    false,
    false,
    true,
    false,
  ]);
});
