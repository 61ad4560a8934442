import { describe, expect, it } from 'vitest';
import { parseSigned, TeacherKey, TeacherVerifier } from '../../../../../src/lab/real/viewers/signature.ts';

const MESSAGE = { type: 'scene', text: 'B leads.' };

describe('a teacher’s signed message', () => {
  it('is accepted only once, and only by the pages it is addressed to', async () => {
    const key = await TeacherKey.create();
    const [phone, other] = ['phone', 'other'].map((page) => new TeacherVerifier(key.secret, page));
    const forAll = await key.sign(MESSAGE);
    expect(parseSigned(JSON.parse(JSON.stringify(forAll)) as object)).toEqual(forAll);
    expect(await phone?.open(forAll)).toEqual(MESSAGE);
    expect(await phone?.open(forAll)).toBeNull();
    const forPhone = await key.sign({ type: 'group' }, 'phone');
    expect(await other?.open(forPhone)).toBeNull();
    expect(await phone?.open(forPhone)).toEqual({ type: 'group' });
    expect(await phone?.open(await key.sign(MESSAGE))).toEqual(MESSAGE);
  });

  it('cannot be forged by a viewer who knows the secret and the public key', async () => {
    const key = await TeacherKey.create();
    const phone = new TeacherVerifier(key.secret, 'phone');
    const signed = await key.sign(MESSAGE);
    const imitator = await (await TeacherKey.create()).sign(MESSAGE);
    for (const forged of [
      imitator,
      { ...imitator, key: signed.key },
      { ...signed, text: signed.text.replace('B', 'C') },
      { ...signed, key: 'AAAA' },
      { ...signed, signature: 'A' },
    ])
      expect(await phone.open(forged)).toBeNull();
    expect(await phone.open(signed)).toEqual(MESSAGE);
  });
});
