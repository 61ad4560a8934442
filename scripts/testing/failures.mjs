// Summarises the failed tests of a JSON report. .ci/run repeats these lines at the end of its log.

import { stripVTControlCharacters } from 'node:util';
import { ROOT } from '../setup/setup.mjs';

const MAX_MESSAGE_LINES = 9;
const MAX_FRAMES = 2;
const MAX_COLUMNS = 200;

export function vitestFailures({ testResults }) {
  return testResults.flatMap(({ name, message, assertionResults }) => [
    ...(message ? [{ title: name, stack: message }] : []),
    ...assertionResults
      .filter(({ status }) => status === 'failed')
      .map(({ fullName, failureMessages }) => ({
        title: `${name} > ${fullName}`,
        stack: failureMessages[0],
      })),
  ]);
}

export function playwrightFailures({ suites = [], specs = [], errors = [] }) {
  const own = specs.flatMap(({ file, line, title, tests }) =>
    tests
      .filter(({ status }) => status === 'unexpected')
      .map(({ results }) => ({ title: `${file}:${line} > ${title}`, stack: textOf(results[0].errors) })),
  );
  const outside = errors.map((error) => ({ title: 'outside the tests', stack: textOf([error]) }));
  return [...outside, ...own, ...suites.flatMap(playwrightFailures)];
}

/** After a time-out, only the second error says where the test was. */
function textOf(errors) {
  return errors.map(({ message }) => message).join('\n');
}

/** Returns at most 12 lines: the title, the start of the message, and the project's innermost frames. */
export function describeFailure({ title, stack = '' }) {
  const lines = stripVTControlCharacters(stack).split('\n');
  const isFrame = (line) => /^\s+at \S/.test(line);
  const isSource = (line) => /^\s*>?\s*\d* \|/.test(line);
  const message = lines.filter((line) => line.trim() !== '' && !isFrame(line) && !isSource(line));
  const frames = lines.filter((line) => isFrame(line) && !/node_modules|<anonymous>\)/.test(line));
  return [`Failed: ${title}`, ...message.slice(0, MAX_MESSAGE_LINES), ...frames.slice(0, MAX_FRAMES)]
    .map((line, at) => `! ${at === 0 ? '' : '  '}${line.replaceAll(ROOT, '')}`.slice(0, MAX_COLUMNS))
    .join('\n');
}
