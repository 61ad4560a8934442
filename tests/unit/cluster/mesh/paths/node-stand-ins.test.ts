import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, it } from 'vitest';
import { STAND_INS } from '../../../../../src/cluster/mesh/paths/node-stand-ins.ts';
import { slimPeer } from '../../../../../scripts/package/slim-peer.mjs';

/** The build removes the calls of these modules. */
const LEFT_OUT = ['buffer', 'debug', 'err-code'];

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

it('the built peer uses only members that it or its base class has', () => {
  const { load } = slimPeer() as unknown as { load: { handler(path: string): string } };
  const code = load.handler(createRequire(import.meta.url).resolve('simple-peer'));
  const namesOf = (pattern: RegExp): string[] => Array.from(code.matchAll(pattern), ([, name = '']) => name);
  const own = [...namesOf(/^ {2}(#?\w+) \(/gm), ...namesOf(/\bthis\.(#?\w+) = /g)];
  const { prototype } = STAND_INS['readable-stream'].Duplex;
  expect(namesOf(/\bthis\.(#?\w+)/g).filter((name) => !own.includes(name) && !(name in prototype))).toEqual(
    [],
  );
});
