import { expect, it } from 'vitest';
import {
  parseLockArguments,
  parseLockName,
  storedName,
} from '../../../../../src/tab/data/locks/lock-arguments.ts';

const callback = (): void => undefined;
const { signal } = new AbortController();
const DEFAULTS = { mode: 'exclusive', ifAvailable: false, steal: false };

it.each([
  ['omitted', callback, undefined],
  ['null', null, callback],
])('a request whose options are %s waits for an exclusive lock', (_, second, third) => {
  expect(parseLockArguments('job', second, third)).toEqual({
    name: 'job',
    wish: DEFAULTS,
    signal: null,
    callback,
  });
});

it.each([{ steal: true }, { ifAvailable: true }, { mode: 'shared', ifAvailable: true }])(
  'a request accepts %j',
  (options) => {
    expect(parseLockArguments('job', options, callback).wish).toEqual({ ...DEFAULTS, ...options });
  },
);

it.each([
  [{ mode: 'read' }, 'mode: expected'],
  [{ steal: true, ifAvailable: true }, 'steal: expected'],
  [{ steal: true, mode: 'shared' }, 'steal: expected'],
  [{ signal, steal: true }, 'signal: expected neither'],
  [{ signal, ifAvailable: true }, 'signal: expected neither'],
  [{ signal: 'stop' }, 'signal: expected an AbortSignal'],
])('a request rejects %j', (options, message) => {
  expect(() => parseLockArguments('job', options, callback)).toThrow(message);
});

it('a request needs a callback', () => {
  expect(() => parseLockArguments('job', {}, undefined)).toThrow('expected a function');
});

it('a request accepts a signal from another frame', () => {
  const foreign = { throwIfAborted: () => undefined };
  expect(parseLockArguments('job', { signal: foreign }, callback).signal).toBe(foreign);
});

it('a name is converted to a string, unless it is a symbol', () => {
  expect(parseLockName(7)).toBe('7');
  expect(() => parseLockName(Symbol('job'))).toThrow('received a symbol');
});

it('a name with a lone surrogate is stored in a form that UTF-8 can represent', () => {
  expect(storedName('a\ud800')).toBe('\uffff"a\\ud800"');
});
