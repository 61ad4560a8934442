import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import type SimplePeer from 'simple-peer';
import { afterEach, expect, it, vi } from 'vitest';
import { PEER_ALIASES } from '../../../../scripts/package/peer-aliases.mjs';
import { Buffer } from '../../../../src/tab/webrtc/shims/buffer.ts';
import { 'module.exports' as debug } from '../../../../src/tab/webrtc/shims/debug.ts';
import { 'module.exports' as withCode } from '../../../../src/tab/webrtc/shims/err-code.ts';
import { 'module.exports' as getBrowserRtc } from '../../../../src/tab/webrtc/shims/get-browser-rtc.ts';
import { 'module.exports' as enqueue } from '../../../../src/tab/webrtc/shims/queue-microtask.ts';
import { 'module.exports' as randomBytes } from '../../../../src/tab/webrtc/shims/randombytes.ts';
import { Duplex } from '../../../../src/tab/webrtc/shims/readable-stream.ts';

const source = readFileSync(createRequire(import.meta.url).resolve('simple-peer'), 'utf8');

/** Evaluates the real simple-peer with the shims as its imports. */
function loadPeer(): SimplePeer.SimplePeer {
  const shims: Record<string, unknown> = {
    buffer: { Buffer },
    debug,
    'err-code': withCode,
    'get-browser-rtc': getBrowserRtc,
    'queue-microtask': enqueue,
    randombytes: randomBytes,
    'readable-stream': { Duplex },
  };
  const module = { exports: {} };
  Reflect.apply(compileFunction(source, ['module', 'require']), null, [
    module,
    (name: string) => shims[name],
  ]);
  return module.exports as SimplePeer.SimplePeer;
}

afterEach(() => void vi.unstubAllGlobals());

it('a peer reports a browser without WebRTC', () => {
  const Peer = loadPeer();
  expect(() => new Peer()).toThrow('No WebRTC support');
});

it('a peer emits text and binary messages, and closes its connection', async () => {
  const channel: { onmessage?: (event: { data: unknown }) => void } = {};
  const close = vi.fn();
  vi.stubGlobal(
    'RTCPeerConnection',
    class {
      createDataChannel = () => channel;
      close = close;
    },
  );
  const Peer = loadPeer();
  const peer = new Peer({ initiator: true });
  const received: unknown[] = [];
  peer.on('data', (data) => received.push(data));
  const messages = ['text', new ArrayBuffer(1)];
  for (const data of messages) channel.onmessage?.({ data });
  peer.destroy();
  await new Promise<void>((resolve) => peer.on('close', resolve));
  expect(received).toEqual(messages);
  expect(close).toHaveBeenCalledOnce();
});

it('each module that simple-peer requires has a shim', () => {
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

it('a DOMException takes its latest code and keeps its message', () => {
  expect(withCode(withCode(new DOMException('refused'), 'ERR_FIRST'), 'ERR_X')).toMatchObject({
    message: 'refused',
    code: 'ERR_X',
  });
});

it('random bytes print as two hexadecimal digits each', () => {
  expect(randomBytes(1000).toString()).toMatch(/^[0-9a-f]{2000}$/);
});
