import { beforeEach, describe, expect, it } from 'vitest';
import {
  parseDescription,
  toSdp,
  offerIdOf,
  readCode,
  writeCode,
  type Description,
  type PairingMessage,
} from '../../../../../src/lab/real/pairing/pairing-code.ts';
import { createSecret, deriveKeys, type ClusterKeys } from '../../../../../src/tab/net/secret.ts';
import { createId } from '../../../../../src/shared/base/base64url.ts';
import { seedCrypto } from '../../../../support/seeded-crypto.ts';

const HASH = Array.from({ length: 32 }, (_, at) => (at * 7).toString(16).padStart(2, '0').toUpperCase());

/** As Chromium writes it, with one network and a TCP candidate. */
const CHROMIUM = `v=0
o=- 4611731400430051336 2 IN IP4 127.0.0.1
s=-
t=0 0
a=group:BUNDLE 0
a=extmap-allow-mixed
a=msid-semantic: WMS
m=application 51234 UDP/DTLS/SCTP webrtc-datachannel
c=IN IP4 0.0.0.0
a=candidate:2344 1 udp 2113937151 5ad2f1e8-0c4a-4b1e-9f5d-7c1a2b3c4d5e.local 51234 typ host generation 0 network-cost 999
a=candidate:9921 1 tcp 1518280447 5ad2f1e8-0c4a-4b1e-9f5d-7c1a2b3c4d5e.local 9 typ host tcptype active generation 0
a=candidate:1777 1 udp 1677729535 203.0.113.7 40404 typ srflx raddr 0.0.0.0 rport 0 generation 0 network-cost 999
a=ice-ufrag:a+B/
a=ice-pwd:0123456789abcdefGHIJ+/zZ
a=fingerprint:sha-256 ${HASH.join(':')}
a=setup:actpass
a=mid:0
a=sctp-port:5000
a=max-message-size:262144
`.replaceAll('\n', '\r\n');

/** As Firefox writes it, with the fingerprint above the media and an IPv6 address. */
const FIREFOX = `v=0
o=mozilla...THIS_IS_SDPARTA-99.0 5128375646436372 0 IN IP4 0.0.0.0
s=-
t=0 0
a=sendrecv
a=fingerprint:sha-256 ${HASH.join(':')}
a=group:BUNDLE 0
a=ice-options:trickle
a=msid-semantic:WMS *
m=application 56789 UDP/DTLS/SCTP webrtc-datachannel
c=IN IP6 fd00::7
a=candidate:0 1 UDP 2122252543 fd00::7 56789 typ host
a=sendrecv
a=ice-pwd:00112233445566778899aabbccddeeff
a=ice-ufrag:a1b2c3d4
a=mid:0
a=setup:active
a=sctp-port:5000
a=max-message-size:1073741823
`.replaceAll('\n', '\r\n');

function described(sdp: string): Description {
  const description = parseDescription(sdp);
  if (description === null) throw new Error('not understood');
  return description;
}

let keys: ClusterKeys;
beforeEach(async () => {
  // A code's checksum has 16 bits, so a random code that is damaged can pass it.
  seedCrypto();
  keys = await deriveKeys(createSecret());
});

const offerOf = (sdp: string): PairingMessage => ({
  kind: 'offer',
  page: createId(),
  endsAtMs: 1_800_000_000_000,
  description: described(sdp),
});

describe('a pairing code', () => {
  it.each([
    ['Chromium', CHROMIUM],
    ['Firefox', FIREFOX],
  ])('contains everything needed to connect to %s', async (_browser, sdp) => {
    const offer = offerOf(sdp);
    const answer: PairingMessage = {
      kind: 'answer',
      page: createId(),
      to: offerIdOf(offer.description),
      description: described(sdp),
    };
    expect(await readCode(keys, await writeCode(keys, offer))).toEqual(offer);
    expect(await readCode(keys, await writeCode(keys, answer))).toEqual(answer);
  });

  it('fits into one scannable QR code, and avoids letters that look like digits', async () => {
    const code = await writeCode(keys, offerOf(CHROMIUM));
    expect(code).toMatch(/^[0-9A-HJKMNP-TV-Z]+$/);
    expect(code.length).toBeLessThan(230);
  });

  it('is accepted in lowercase, in groups, and with lookalike letters in place of digits', async () => {
    const offer = offerOf(CHROMIUM);
    const code = await writeCode(keys, offer);
    const typed = code.toLowerCase().replaceAll('1', 'l').replaceAll('0', 'o').replace(/.{5}/g, '$& ');
    expect(await readCode(keys, ` ${typed}\n`)).toEqual(offer);
  });

  it('is reported as damaged if a character is wrong or missing, or if it is arbitrary text', async () => {
    const code = await writeCode(keys, offerOf(CHROMIUM));
    const wrong = code.slice(0, 50) + (code[50] === 'A' ? 'B' : 'A') + code.slice(51);
    for (const text of [wrong, code.slice(1), code.slice(0, -2), '', 'A', 'Hello!', 'https://example.org/'])
      expect(await readCode(keys, text)).toEqual({ kind: 'damaged' });
  });

  it('from another cluster is reported as foreign', async () => {
    const code = await writeCode(await deriveKeys(createSecret()), offerOf(CHROMIUM));
    expect(await readCode(keys, code)).toEqual({ kind: 'foreign' });
  });
});

describe('a session description', () => {
  it('is rebuilt from the pairing code', () => {
    const sdp = toSdp(described(CHROMIUM), true);
    expect(described(sdp)).toEqual(described(CHROMIUM));
    expect(described(CHROMIUM).candidates.map(({ kind, port }) => `${kind} ${port}`)).toEqual([
      'host 51234',
      'srflx 40404',
    ]);
    expect(sdp).toContain('a=setup:actpass');
    expect(toSdp(described(FIREFOX), false)).toContain('a=setup:active');
  });

  it('is rejected if it lacks a candidate or a fingerprint', () => {
    expect(parseDescription(CHROMIUM.replaceAll('a=candidate', 'a=other'))).toBeNull();
    expect(parseDescription(CHROMIUM.replaceAll('a=fingerprint', 'a=other'))).toBeNull();
    expect(parseDescription('')).toBeNull();
  });
});
