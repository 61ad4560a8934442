import { createPrivateKey, X509Certificate } from 'node:crypto';
import { chmod, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { isLocal, issueFor, makeAuthority, type Pair } from './authority.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
/** A certificate that expires within this time is renewed at the start, because a server may run for days. */
export const RENEW_DAYS = 14;
/** An authority that expires sooner is replaced, because a server's certificate must not outlive it. */
const AUTHORITY_LEFT_DAYS = 366;

export interface Certificate extends Pair {
  /** The SHA-256 fingerprint, as browsers show it. */
  readonly fingerprint: string;
  /**
   * The certificate of the local authority that has signed this one, in PEM. A device that trusts it gives no warnings.
   * Null: the certificate is self-signed, or comes from elsewhere.
   */
  readonly authority: string | null;
  /** Why the certificate was made. Null: it already existed. */
  readonly madeBecause: string | null;
}

export interface CertificateStore {
  readonly directory: string;
  readonly nowMs: number;
}

interface PairFiles {
  readonly cert: string;
  readonly key: string;
}

/**
 * Returns a certificate for all of `names` (host names and addresses). It reuses the one in the directory for as long as
 * possible, because every browser that does not trust the authority asks its user about each new one.
 */
export async function certificateFor(
  names: readonly string[],
  { directory, nowMs }: CertificateStore,
): Promise<Certificate> {
  const files = { cert: join(directory, 'certificate.pem'), key: join(directory, 'private-key.pem') };
  const authorityFiles = {
    cert: join(directory, 'authority.pem'),
    key: join(directory, 'authority-key.pem'),
  };
  const kept = await readPair(files);
  const madeBecause = kept === null ? 'there was none' : defectOf(kept, names, nowMs);
  if (kept !== null && madeBecause === null) {
    await protect(files);
    const authority = await readPair(authorityFiles);
    if (authority !== null) await protect(authorityFiles);
    return describe(kept, authority !== null && isIssuedBy(kept, authority) ? authority : null, null);
  }
  await mkdir(directory, { recursive: true, mode: 0o700 });
  // The directory may be in a project, and the keys must not get into a commit.
  await writeFile(join(directory, '.gitignore'), '*\n');
  const authority = names.every(isLocal) ? await authorityIn(authorityFiles, nowMs) : null;
  const made = await issueFor(names, authority, nowMs);
  await writePair(files, made);
  return describe(made, authority, madeBecause);
}

/** Returns the directory's authority. Makes one if there is none, or if it cannot sign a new certificate. */
async function authorityIn(files: PairFiles, nowMs: number): Promise<Pair> {
  const kept = await readPair(files);
  if (kept !== null && validityDefectOf(kept, nowMs, AUTHORITY_LEFT_DAYS) === null) {
    await protect(files);
    return kept;
  }
  const made = await makeAuthority(nowMs);
  await writePair(files, made);
  return made;
}

function describe(pair: Pair, authority: Pair | null, madeBecause: string | null): Certificate {
  return { ...pair, fingerprint: fingerprintOf(pair.cert), authority: authority?.cert ?? null, madeBecause };
}

async function readPair(files: PairFiles): Promise<Pair | null> {
  try {
    return { cert: await readFile(files.cert, 'utf8'), key: await readFile(files.key, 'utf8') };
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
    throw error;
  }
}

/** Why the pair cannot be used, as the end of a sentence. Null: it can be used. */
function defectOf(pair: Pair, names: readonly string[], nowMs: number): string | null {
  const defect = validityDefectOf(pair, nowMs, RENEW_DAYS);
  if (defect !== null) return defect;
  const certificate = new X509Certificate(pair.cert);
  const missing = names.filter((name) => !covers(certificate, name));
  return missing.length === 0 ? null : `the previous one does not cover ${missing.join(', ')}`;
}

function validityDefectOf({ cert, key }: Pair, nowMs: number, leftDays: number): string | null {
  let certificate: X509Certificate;
  try {
    certificate = new X509Certificate(cert);
    if (!certificate.checkPrivateKey(createPrivateKey(key)))
      return 'the previous one does not match the private key';
  } catch {
    return 'the previous one is corrupt'; // It does not matter which file is damaged, because both are replaced.
  }
  if (Date.parse(certificate.validFrom) > nowMs) return 'the previous one is not valid yet';
  if (Date.parse(certificate.validTo) < nowMs + leftDays * DAY_MS)
    return `the previous one expires on ${certificate.validTo}`;
  return null;
}

function isIssuedBy({ cert }: Pair, authority: Pair): boolean {
  try {
    return new X509Certificate(cert).verify(new X509Certificate(authority.cert).publicKey);
  } catch {
    return false; // The authority's certificate is damaged.
  }
}

function covers(certificate: X509Certificate, name: string): boolean {
  if (isIP(name) !== 0) return certificate.checkIP(name) !== undefined;
  return certificate.checkHost(name, { subject: 'never' }) !== undefined;
}

/** Makes the key readable only by its owner. Copying or restoring the file may have changed its permissions. */
async function protect({ key }: PairFiles): Promise<void> {
  await chmod(key, 0o600);
}

async function writePair(files: PairFiles, { cert, key }: Pair): Promise<void> {
  await replaceFile(files.key, key, 0o600);
  await replaceFile(files.cert, cert, 0o644);
}

/** Replaces a file atomically. It has its final permissions before it has any content. */
async function replaceFile(file: string, text: string, mode: number): Promise<void> {
  const temporary = `${file}.${process.pid}.new`;
  await writeFile(temporary, text, { mode });
  await chmod(temporary, mode); // A file from an interrupted run keeps its old permissions.
  await rename(temporary, file);
}

function fingerprintOf(cert: string): string {
  return new X509Certificate(cert).fingerprint256;
}
