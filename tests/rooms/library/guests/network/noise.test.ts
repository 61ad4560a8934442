import { createPrivateKey, createPublicKey } from 'node:crypto';
import { expect, test } from 'vitest';
import {
  initiate,
  respond,
  type Bytes,
  type KeyPair,
} from '../../../../../src/rooms/library/guests/network/noise.ts';

/** Noise_NK_25519_AESGCM_SHA256 from the test vectors of Cacophony, as in tests/vectors/cacophony.txt of mcginty/snow. */
const VECTOR = {
  prologue: '4a6f686e2047616c74',
  initiatorEphemeral: '893e28b9dc6ca8d611ab664754b8ceb7bac5117349a4439a6b0569da977c464a',
  responderPublic: '31e0303fd6418d2f8c0e78b91f22e8caed0fbe48656dcf4767e4834f701b8f62',
  responderStatic: '4a3acbfdb163dec651dfa3194dece676d437029c62a408b4c5ea9114246e4893',
  responderEphemeral: 'bbdb4cdbd309f1a1f2e1456967fe288cadd6f712d65dc7b7793d5e63da6b375b',
  messages: [
    [
      '4c756477696720766f6e204d69736573',
      'ca35def5ae56cec33dc2036731ab14896bc4c75dbb07a61f879f8e3afa4c794475ab4d66d222457dd414bc5f296bc7b4078cc7d72af5192628b68bca7d28844b',
    ],
    [
      '4d757272617920526f746862617264',
      '95ebc60d2b1fa672c1f46a8aa265ef51bfe38e7ccb39ec5be34069f14480884303c7d89310502baa8299520ba451624c3c0492e2698f8d457c32400b91fd8a',
    ],
    ['462e20412e20486179656b', '304f70c37c93573099228016d54cb15213af94eb598d1b17df1153'],
    ['4361726c204d656e676572', 'a1bf6c954529f29b31d8ae9f67d2c18dbd332aa1a0918690c6d80b'],
    [
      '4a65616e2d426170746973746520536179',
      '2e8f3e51888360b2b2d83a64dde9943c7dd3c5e84ac7c4b4e2d5cfc025b6c854d3',
    ],
    [
      '457567656e2042f6686d20766f6e2042617765726b',
      '8498bf41212a8b87c9eeb408274c75b3558fd0530865b5a7932d4b3af812d85b3df27e6f33',
    ],
  ],
} as const;

const bytes = (hex: string): Bytes => new Uint8Array(Buffer.from(hex, 'hex'));
const PROLOGUE = bytes(VECTOR.prologue);
const [[firstPayload, first], [secondPayload, second], ...transport] = VECTOR.messages;

async function keyPair(hex: string): Promise<KeyPair> {
  const key = Buffer.from(`302e020100300506032b656e04220420${hex}`, 'hex');
  const { x = '' } = createPublicKey(createPrivateKey({ key, format: 'der', type: 'pkcs8' })).export({
    format: 'jwk',
  });
  const privateKey = await crypto.subtle.importKey('pkcs8', key, 'X25519', false, ['deriveBits']);
  return { privateKey, publicKey: new Uint8Array(Buffer.from(x, 'base64url')) };
}

async function respondTo(message: Bytes, prologue = PROLOGUE): ReturnType<typeof respond> {
  const own = await keyPair(VECTOR.responderStatic);
  const ephemeral = await keyPair(VECTOR.responderEphemeral);
  return respond(crypto.subtle, prologue, own, ephemeral, bytes(secondPayload), message);
}

async function initiateWith(answer: Bytes): ReturnType<typeof initiate> {
  const ephemeral = await keyPair(VECTOR.initiatorEphemeral);
  return initiate(
    crypto.subtle,
    PROLOGUE,
    bytes(VECTOR.responderPublic),
    ephemeral,
    bytes(firstPayload),
    (message) => {
      expect(message).toEqual(bytes(first));
      return Promise.resolve(answer);
    },
  );
}

test('both ends write and read the messages of the published test vector', async () => {
  const responder = await respondTo(bytes(first));
  expect(responder.payload).toEqual(bytes(firstPayload));
  expect(responder.answer).toEqual(bytes(second));
  const initiator = await initiateWith(bytes(second));
  expect(initiator.payload).toEqual(bytes(secondPayload));
  for (const [at, [payload, sealed]] of transport.entries()) {
    const [from, to] = at % 2 === 0 ? [initiator, responder] : [responder, initiator];
    expect(await from.sending.run('encrypt', bytes(payload))).toEqual(bytes(sealed));
    expect(await to.receiving.run('decrypt', bytes(sealed))).toEqual(bytes(payload));
  }
});

test('a handshake fails on any changed byte, a short message, a low-order key or a different prologue', async () => {
  const changed = (hex: string, at: number): Bytes =>
    bytes(hex).map((byte, place) => (place === at ? byte ^ 1 : byte));
  for (let at = 0; at < second.length / 2; at += 1) {
    await expect(respondTo(changed(first, at))).rejects.toThrow();
    await expect(initiateWith(changed(second, at))).rejects.toThrow();
  }
  await expect(respondTo(bytes(first).slice(0, 20))).rejects.toThrow();
  await expect(respondTo(new Uint8Array(49))).rejects.toThrow();
  await expect(respondTo(bytes(first), new Uint8Array())).rejects.toThrow();
});
