import { expect, test } from 'vitest';
import type { RegisterEffect, RegisterInput } from '../../../src/core/abd/interface.ts';
import type { Register } from '../../../src/core/abd/register.ts';
import { RegisterWatch } from '../../../src/instruments/register-watch.ts';

const registerOf = (key: string, counter = 1) =>
  ({ key, value: 'v', tag: { counter, writer: 'A', operation: 7 } }) as Register;
const registersOf = (keys: string): Register[] => keys.split('').map((key) => registerOf(key));
const heldBy = ({ held, hasMore }: RegisterWatch): string =>
  held.map(({ key }) => key).join('') + (hasMore ? '+' : '');

test.each([
  [['abcdef'], 'abcdef'],
  [['abcdefg'], 'bcdefg+'],
  [['abcdef', 'g'], 'bcdefg+'],
  [['abcdef', 'b'], 'acdefb'],
  [['abcdefg', 'c'], 'bdefgc+'],
])('after the batches %j, the watch holds %s', (batches, expected) => {
  const watch = new RegisterWatch();
  for (const keys of batches)
    watch.onStep([], [{ type: 'persist', sequence: 1, registers: registersOf(keys), state: null }]);
  expect(heldBy(watch)).toBe(expected);
});

test('each phase counts only its own answers to the newest operation', () => {
  const watch = new RegisterWatch();
  const answer = (type: string, from: string, operation = 7): void =>
    watch.onStep([{ type: 'message', message: { type, from, operation } } as RegisterInput], []);
  const send = (type: string, operation: number, counter: number): void => {
    const message = { type, operation, register: registerOf('x', counter) };
    watch.onStep([], [{ type: 'send', message } as RegisterEffect]);
  };
  const reply = (request: number, outcome: string): void =>
    watch.onStep([], [{ type: 'reply', request, result: { outcome } } as RegisterEffect]);

  answer('registerQueryResponse', 'C');
  watch.onStep([{ type: 'request', request: 7, operation: { kind: 'read', key: 'x' } }], []);
  watch.onStep([{ type: 'tick' }], []);
  send('registerQuery', 7, 1);
  send('registerStore', 6, 1);
  reply(6, 'failed');
  answer('registerQueryResponse', 'C', 6);
  answer('registerStoreResponse', 'C', 6);
  answer('registerQueryResponse', 'A');
  answer('registerQueryResponse', 'B');
  expect(watch.operation).toMatchObject({ storing: null, stored: new Set(), outcome: null });

  send('registerStore', 7, 2);
  answer('registerQueryResponse', 'C');
  answer('registerStoreResponse', 'C');
  answer('registerStoreResponse', 'A');
  reply(7, 'ok');
  answer('registerStoreResponse', 'B');
  expect(watch.operation).toEqual({
    request: 7,
    kind: 'read',
    key: 'x',
    queried: new Set(['A', 'B']),
    storing: registerOf('x', 2),
    stored: new Set(['C', 'A']),
    outcome: 'ok',
  });
});
