import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, it } from 'vitest';
import { STAND_INS } from '../../../../../src/cluster/mesh/paths/node-stand-ins.ts';

/** The build removes the calls of these modules. */
const LEFT_OUT = ['debug', 'err-code'];

it('each module that simple-peer requires has a stand-in, or is left out', () => {
  const source = readFileSync(createRequire(import.meta.url).resolve('simple-peer'), 'utf8');
  const required = Array.from(source.matchAll(/\brequire\('(.+?)'\)/g), ([, name]) => name);
  expect(required.sort()).toEqual([...Object.keys(STAND_INS), ...LEFT_OUT].sort());
});

it('a stream calls its listeners in order, and those of `once` only once', () => {
  const stream = new STAND_INS['readable-stream'].Duplex();
  const heard: unknown[] = [];
  const removed = (): number => heard.push('removed');
  stream.once('data', (data) => heard.push(['once', data]));
  stream.once('data', removed);
  stream.on('data', (data) => heard.push(['on', data]));
  stream.removeListener('data', removed);
  stream.push('a');
  stream.push('b');
  expect(heard).toEqual([
    ['once', 'a'],
    ['on', 'a'],
    ['on', 'b'],
  ]);
});

it('a stream counts as ended, because simple-peer would otherwise call methods that it lacks', () => {
  const { _readableState, _writableState } = new STAND_INS['readable-stream'].Duplex();
  expect([_readableState.ended, _writableState.finished]).toEqual([true, true]);
});
