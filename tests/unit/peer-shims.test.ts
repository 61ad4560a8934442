import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, it } from 'vitest';
import { PEER_ALIASES } from '../../scripts/package/peer-aliases.mjs';
import { 'module.exports' as withCode } from '../../src/peer-shims/err-code.ts';
import { 'module.exports' as randomBytes } from '../../src/peer-shims/randombytes.ts';
import { Duplex } from '../../src/peer-shims/readable-stream.ts';

it('each module that simple-peer requires has a shim', () => {
  const source = readFileSync(createRequire(import.meta.url).resolve('simple-peer'), 'utf8');
  const required = Array.from(source.matchAll(/\brequire\('(.+?)'\)/g), ([, name]) => name);
  expect(Object.keys(PEER_ALIASES).sort()).toEqual(['#simple-peer', ...required].sort());
});

it('a stream calls its listeners in order, and those of `once` only once', () => {
  const stream = new Duplex();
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

it('a DOMException accepts a code and keeps its message', () => {
  expect(withCode(new DOMException('refused'), 'ERR_X')).toMatchObject({ message: 'refused', code: 'ERR_X' });
});

it('random bytes print as two hexadecimal digits each', () => {
  expect(randomBytes(1000).toString()).toMatch(/^[0-9a-f]{2000}$/);
});
