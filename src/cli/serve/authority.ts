import { createPrivateKey, KeyObject, webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import type * as X509 from '@peculiar/x509';

const DAY_MS = 24 * 60 * 60 * 1000;
/** The authority's certificate is valid for ten years, because users must install it on each device. */
const AUTHORITY_DAYS = 3650;
/** Apple's systems reject more than 825 days. Public certificates have at most 398. */
const SERVER_DAYS = 365;
/** How much earlier a certificate starts, because the clock of another device may be behind. */
const BACKDATED_DAYS = 1;

const KEYS = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const SIGNATURE = { name: 'ECDSA', hash: 'SHA-256' } as const;
const NAME_CONSTRAINTS = '2.5.29.30';

/**
 * The domains that exist in local networks only. The authority can sign only for names in them and for IP addresses. A
 * stolen key therefore cannot forge a public site.
 */
const LOCAL_DOMAINS = ['localhost', 'local', 'lan', 'home.arpa', 'internal', 'test'];

/** A certificate and its key, in PEM. */
export interface Pair {
  readonly cert: string;
  readonly key: string;
}

/** Whether the authority may sign for a host name or an address. */
export function isLocal(name: string): boolean {
  return isIP(name) !== 0 || LOCAL_DOMAINS.some((domain) => name === domain || name.endsWith(`.${domain}`));
}

/** Makes an authority that only this machine uses. */
export async function makeAuthority(nowMs: number): Promise<Pair> {
  const x509 = await load();
  const keys = await webcrypto.subtle.generateKey(KEYS, true, ['sign', 'verify']);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    // Settings show this name in the list of authorities that a device trusts.
    name: [{ CN: [`tabraft on ${hostname()}`] }],
    ...period(nowMs, AUTHORITY_DAYS),
    keys,
    signingAlgorithm: SIGNATURE,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      new x509.Extension(NAME_CONSTRAINTS, true, await constraints()),
    ],
  });
  return toPem(certificate, keys);
}

/** Makes a server's certificate for all of `names`. Without an authority, it is self-signed. */
export async function issueFor(
  names: readonly string[],
  authority: Pair | null,
  nowMs: number,
): Promise<Pair> {
  const x509 = await load();
  const keys = await webcrypto.subtle.generateKey(KEYS, true, ['sign', 'verify']);
  const subject = [{ CN: ['tabraft'] }];
  const issuer = authority === null ? null : new x509.X509Certificate(authority.cert);
  const certificate = await x509.X509CertificateGenerator.create({
    subject,
    issuer: issuer?.subjectName.toJSON() ?? subject,
    ...period(nowMs, SERVER_DAYS),
    publicKey: keys.publicKey,
    signingKey: authority === null ? keys.privateKey : await importKey(authority.key),
    signingAlgorithm: SIGNATURE,
    extensions: [
      // The certificate is not a CA, so a stolen key cannot sign for other sites.
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension(
        names.map((name) => ({ type: isIP(name) === 0 ? ('dns' as const) : ('ip' as const), value: name })),
      ),
      ...(issuer === null ? [] : [await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey)]),
    ],
  });
  return toPem(certificate, keys);
}

/**
 * Loads the library on demand, because the server usually has a certificate already.
 *
 * Node cannot create certificates, `selfsigned` lacks name constraints, and Windows lacks `openssl`.
 */
async function load(): Promise<typeof X509> {
  // The library throws on import without this polyfill.
  await import('reflect-metadata');
  const x509 = await import('@peculiar/x509');
  x509.cryptoProvider.set(webcrypto as Crypto);
  return x509;
}

async function constraints(): Promise<ArrayBuffer> {
  const { AsnConvert } = await import('@peculiar/asn1-schema');
  const { GeneralName, GeneralSubtree, GeneralSubtrees, NameConstraints } =
    await import('@peculiar/asn1-x509');
  const permitted = [
    ...LOCAL_DOMAINS.map((dNSName) => new GeneralName({ dNSName })),
    ...['0.0.0.0/0', '::/0'].map((iPAddress) => new GeneralName({ iPAddress })),
  ];
  const subtrees = permitted.map((base) => new GeneralSubtree({ base }));
  return AsnConvert.serialize(new NameConstraints({ permittedSubtrees: new GeneralSubtrees(subtrees) }));
}

function period(nowMs: number, days: number): { notBefore: Date; notAfter: Date } {
  return {
    notBefore: new Date(nowMs - BACKDATED_DAYS * DAY_MS),
    notAfter: new Date(nowMs + days * DAY_MS),
  };
}

async function importKey(pem: string): Promise<CryptoKey> {
  const der = createPrivateKey(pem).export({ type: 'pkcs8', format: 'der' });
  return webcrypto.subtle.importKey('pkcs8', der, KEYS, false, ['sign']);
}

function toPem(certificate: X509.X509Certificate, { privateKey }: CryptoKeyPair): Pair {
  const key = KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' });
  return { cert: `${certificate.toString('pem')}\n`, key: String(key) };
}
