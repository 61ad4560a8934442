// A process that runs seeds of a user's module for `tabraft sim`. A thread that ran out of memory could end the command.

import { work, type Assignment } from '../../sim/module/service.ts';
import { batchedImmediates } from '../../sim/threads/immediates.ts';

let listener: (error: unknown) => void = () => undefined;
process.on('uncaughtException', (error) => listener(error));
process.on('unhandledRejection', (reason) => listener(reason));
// A module may handle a rejection late, of which Node would warn.
process.on('rejectionHandled', () => undefined);
process.on('disconnect', () => process.exit());
process.once('message', (assignment: Assignment) => {
  const platform = {
    nextTask: batchedImmediates(),
    onUncaught: (next: typeof listener) => void (listener = next),
  };
  void work(assignment, platform, (news) => process.send?.(news));
});
