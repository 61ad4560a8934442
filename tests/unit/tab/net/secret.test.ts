import { createId } from '../../../../src/shared/base/base64url.ts';
import { createCipheriv, createDecipheriv } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import { createSecret, deriveKeys, seal, unseal, type ClusterKeys } from '../../../../src/tab/net/secret.ts';

/** The bytes 0 to 15, and what RFC 5869 makes of them; computed by another implementation. */
const SECRET = 'AAECAwQFBgcICQoLDA0ODw';
const CLUSTER_ID = '1mNeqy1CKKSBbkj7MvKKMQ';
const SEAL_KEY = Buffer.from('2b81eed38d8b782fc033e27cd24ce26aa77986dc2ccde25f3cccd4121042c73a', 'hex');

const A_TO_B = { from: 'page-A', to: 'page-B' };

let keys: ClusterKeys;
beforeAll(async () => {
  keys = await deriveKeys(SECRET);
});

describe('key derivation from a secret', () => {
  it('is the same in every version, so a saved link still opens its cluster', () => {
    expect(keys).toMatchObject({ secret: SECRET, clusterId: CLUSTER_ID });
  });

  it('produces a non-extractable encryption key', async () => {
    expect(keys.sealKey.extractable).toBe(false);
    await expect(crypto.subtle.exportKey('raw', keys.sealKey)).rejects.toThrow();
  });

  it('gives different results for different secrets', async () => {
    const other = await deriveKeys('AAECAwQFBgcICQoLDA0OEA');
    expect(other.clusterId).not.toBe(CLUSTER_ID);
    expect(other.clusterId).toMatch(/^[A-Za-z0-9_-]{22}$/);
  });

  it.each(['', 'AAECAw', `${SECRET}AA`, 'AAECAwQFBgcICQoLDA0OD!', 'AAECAwQFBgcICQoLDA0OD'])(
    'fails for the malformed secret "%s"',
    async (damaged) => {
      await expect(deriveKeys(damaged)).rejects.toThrow('a cluster’s secret has 128 bits');
    },
  );
});

describe('random ids and secrets', () => {
  it('have 128 bits, and do not repeat', async () => {
    const made = Array.from({ length: 1000 }, () => [createSecret(), createId()]).flat();
    expect(new Set(made).size).toBe(2000);
    for (const name of made) expect(name).toMatch(/^[A-Za-z0-9_-]{22}$/);
    expect((await deriveKeys(createSecret())).clusterId).toMatch(/^[A-Za-z0-9_-]{22}$/);
  });
});

describe('encrypted messages', () => {
  const plain = { type: 'signal', text: 'Grüße, 你好', list: [1, null, { deep: true }] };
  /** What is authenticated beside the message. */
  const AAD = Buffer.from(JSON.stringify([CLUSTER_ID, 'page-A', 'page-B']));

  it('can be decrypted by their recipient', async () => {
    expect(await unseal(keys, A_TO_B, await seal(keys, A_TO_B, plain))).toEqual(plain);
    expect(await unseal(await deriveKeys(SECRET), A_TO_B, await seal(keys, A_TO_B, plain))).toEqual(plain);
  });

  it('use AES-256-GCM with the derived key, and another implementation can decrypt them', async () => {
    const whole = Buffer.from(await seal(keys, A_TO_B, plain), 'base64url');
    const decipher = createDecipheriv('aes-256-gcm', SEAL_KEY, whole.subarray(0, 12));
    decipher.setAAD(AAD).setAuthTag(whole.subarray(-16));
    const opened = Buffer.concat([decipher.update(whole.subarray(12, -16)), decipher.final()]);
    expect(JSON.parse(opened.toString())).toEqual(plain);
  });

  it('from another implementation can be decrypted', async () => {
    const nonce = Buffer.alloc(12, 7);
    const cipher = createCipheriv('aes-256-gcm', SEAL_KEY, nonce);
    cipher.setAAD(AAD);
    const sealed = [nonce, cipher.update('{"hello":1}'), cipher.final(), cipher.getAuthTag()];
    expect(await unseal(keys, A_TO_B, Buffer.concat(sealed).toString('base64url'))).toEqual({ hello: 1 });
  });

  it('never have the same ciphertext twice', async () => {
    const sealed = await Promise.all(Array.from({ length: 100 }, () => seal(keys, A_TO_B, plain)));
    expect(new Set(sealed).size).toBe(100);
    expect(new Set(sealed.map((text) => text.slice(0, 16))).size).toBe(100);
  });

  it.each([
    ['from a different sender', { from: 'page-X', to: 'page-B' }],
    ['to a different recipient', { from: 'page-A', to: 'page-X' }],
    ['with sender and recipient swapped', { from: 'page-B', to: 'page-A' }],
    ['with a sender name that contains the field separator', { from: 'page-A","page', to: 'B' }],
  ])('cannot be decrypted if addressed %s', async (_who, envelope) => {
    expect(await unseal(keys, envelope, await seal(keys, A_TO_B, plain))).toBeNull();
  });

  it('cannot be decrypted by another cluster', async () => {
    const other = await deriveKeys(createSecret());
    expect(await unseal(other, A_TO_B, await seal(keys, A_TO_B, plain))).toBeNull();
    // Not even with the same key: the cluster is part of what is authenticated.
    const renamed = { ...keys, clusterId: other.clusterId };
    expect(await unseal(renamed, A_TO_B, await seal(keys, A_TO_B, plain))).toBeNull();
  });

  it('are rejected if any byte is changed', async () => {
    const whole = Buffer.from(await seal(keys, A_TO_B, { short: 1 }), 'base64url');
    for (const [position, byte] of whole.entries()) {
      const damaged = Buffer.from(whole);
      damaged[position] = byte ^ 1;
      expect(await unseal(keys, A_TO_B, damaged.toString('base64url')), `byte ${position}`).toBeNull();
    }
  });

  it('are rejected if truncated', async () => {
    const sealed = await seal(keys, A_TO_B, { short: 1 });
    for (let length = 0; length < sealed.length; length += 1) {
      expect(await unseal(keys, A_TO_B, sealed.slice(0, length)), `${length} letters`).toBeNull();
    }
  });

  it.each(['', '=', 'not base64url!', 'A', 'AAAA', 'A'.repeat(5000)])(
    'are rejected if forged: "%s"',
    async (payload) => {
      expect(await unseal(keys, A_TO_B, payload)).toBeNull();
    },
  );
});
