import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { CommandQueue, type Batch } from '../../../../src/node/session/command-queue.ts';

it.each([0, 1])(
  'a batch that is split after %i attempts keeps its queue position and byte count',
  (attempts) => {
    const queue = new CommandQueue();
    const commandOf = (bytes: number) => ({ bytes: new Uint8Array(bytes), deadline: 0, onResult: vi.fn() });
    queue.onSent(queue.add(commandOf(1)));
    const batch = queue.add(commandOf(10));
    queue.extend(batch, commandOf(20));
    queue.onSent(batch);
    queue.add(commandOf(100));
    queue.split(batch, attempts);
    expect(queue.all().map(({ sequence, bytes }) => [sequence, bytes])).toEqual([
      [1, 1],
      [2, 10],
      [3, 20],
      [4, 100],
    ]);
    expect([queue.size, queue.cursor?.sequence, queue.sentBytes]).toEqual([4, 2, 31]);
  },
);

it('a command queue behaves like an array with a cursor', () => {
  const steps = fc.array(fc.tuple(fc.constantFrom('add', 'send', 'remove', 'rewind'), fc.nat(9)), {
    minLength: 20,
  });
  fc.assert(
    fc.property(steps, (script) => {
      const queue = new CommandQueue();
      let model: { command: Batch; sends: number; isDue: boolean }[] = [];
      let added = 0;
      for (const [step, number] of script) {
        const due = model.find(({ isDue }) => isDue);
        const chosen = model[number % model.length];
        if (step === 'add') {
          const command = queue.add({ bytes: new Uint8Array(number + 1), deadline: 0, onResult: vi.fn() });
          added += 1;
          expect([command.sequence, command.isEnded]).toEqual([added, false]);
          model.push({ command, sends: 0, isDue: true });
        } else if (step === 'send' && due !== undefined) {
          queue.onSent(due.command);
          due.sends += 1;
          due.isDue = false;
        } else if (step === 'rewind') {
          queue.cursor = queue.first;
          for (const each of model) each.isDue = true;
        } else if (step === 'remove' && chosen !== undefined) {
          const cancelTimer = vi.fn();
          chosen.command.cancelTimer = cancelTimer;
          queue.remove(chosen.command);
          expect(chosen.command).toMatchObject({ isEnded: true, previous: null, next: null });
          expect(cancelTimer).toHaveBeenCalledOnce();
          model = model.filter((each) => each !== chosen);
        }
        const rows = queue
          .all()
          .map((each) => [
            each.sequence,
            each.previous?.sequence,
            each.attempts,
            each.inFlight,
            queue.isToBeSent(each),
          ]);
        expect(rows).toEqual(
          model.map(({ command, sends, isDue }, at) => [
            command.sequence,
            model[at - 1]?.command.sequence,
            sends,
            sends,
            isDue,
          ]),
        );
        const sentBytes = model.reduce((sum, { command, sends }) => sum + (sends > 0 ? command.bytes : 0), 0);
        expect([queue.size, queue.sentBytes]).toEqual([model.length, sentBytes]);
      }
    }),
    { seed: 1, numRuns: 50 },
  );
});
