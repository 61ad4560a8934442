// A Vitest reporter for unhandled errors. They fail the run, but the JSON report omits them.

import { describeFailure } from './failures.mjs';

export default class UnhandledErrorReporter {
  onTestRunEnd(_modules, unhandledErrors) {
    for (const error of unhandledErrors) {
      const title = `unhandled error in ${error.VITEST_TEST_PATH ?? 'Vitest'}`;
      const stack = [error.stack ?? error.message, error.cause?.message].join('\n');
      console.log(describeFailure({ title, stack }));
    }
  }
}
