import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { type AddressInfo, isIP } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as tlsConnect, createServer } from 'node:tls';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { issueFor } from '../../../../src/cli/serve/authority.ts';
import { type Certificate, certificateFor, RENEW_DAYS } from '../../../../src/cli/serve/certificate.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
const NAMES = ['localhost', '127.0.0.1', '::1', '192.168.1.7'];

let directory: string;
beforeEach(async () => {
  directory = join(await mkdtemp(join(tmpdir(), 'tabraft-')), 'certificates');
});
afterEach(async () => {
  await rm(join(directory, '..'), { recursive: true });
});

const inDays = (days: number, names = NAMES): Promise<Certificate> =>
  certificateFor(names, { directory, nowMs: Date.now() + days * DAY_MS });

describe('the certificate', () => {
  test('covers exactly the requested names', async () => {
    const certificate = new X509Certificate((await inDays(0)).cert);
    expect(certificate.checkHost('localhost')).toBe('localhost');
    expect(['127.0.0.1', '::1', '192.168.1.7'].map((ip) => certificate.checkIP(ip))).not.toContain(undefined);
    expect(certificate.checkHost('tabraft')).toBeUndefined();
    expect(certificate.checkIP('192.168.1.8')).toBeUndefined();
  });

  test('meets browser requirements: for server authentication, not a CA, valid for at most 398 days', async () => {
    const certificate = new X509Certificate((await inDays(0)).cert);
    expect(certificate.ca).toBe(false);
    expect(certificate.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1']);
    expect(certificate.publicKey.asymmetricKeyDetails).toEqual({ namedCurve: 'prime256v1' });
    const days = (Date.parse(certificate.validTo) - Date.parse(certificate.validFrom)) / DAY_MS;
    expect(days).toBeLessThan(398);
  });

  test('is kept in a folder that git ignores', async () => {
    await inDays(0);
    const files = ['.gitignore', 'authority-key.pem', 'authority.pem', 'certificate.pem', 'private-key.pem'];
    expect((await readdir(directory)).sort()).toEqual(files);
    expect(await readFile(join(directory, '.gitignore'), 'utf8')).toBe('*\n');
  });

  // Windows has no file modes. The keys get the permissions of their folder there.
  test.skipIf(process.platform === 'win32')('has private keys that only their owner can read', async () => {
    await inDays(0);
    const keys = ['authority-key.pem', 'private-key.pem'];
    const modeOf = async (file: string): Promise<number> => (await stat(file)).mode & 0o777;
    expect(await modeOf(directory)).toBe(0o700);
    for (const key of keys.map((name) => join(directory, name))) {
      expect(await modeOf(key)).toBe(0o600);
      await chmod(key, 0o644);
      await inDays(0);
      expect(await modeOf(key)).toBe(0o600);
    }
  });
});

describe('a stored certificate', () => {
  test('is reused, even for a subset of its names', async () => {
    const first = await inDays(0);
    expect(first.madeBecause).toBe('there was none');
    expect(await inDays(300)).toEqual({ ...first, madeBecause: null });
    expect((await inDays(0, ['localhost'])).cert).toBe(first.cert);
  });

  test('is replaced shortly before it expires, or if it was issued with a wrong clock', async () => {
    const first = await inDays(0);
    const last = await inDays(365 - RENEW_DAYS - 1);
    expect(last.cert).toBe(first.cert);
    const next = await inDays(365 - RENEW_DAYS + 1);
    expect(next.madeBecause).toMatch(/^the previous one expires on /);
    expect(next.fingerprint).not.toBe(first.fingerprint);
    expect((await inDays(-10)).madeBecause).toBe('the previous one is not valid yet');
  });

  test('is replaced if it does not cover a requested name', async () => {
    await inDays(0);
    const next = await inDays(0, [...NAMES, '10.0.0.5', 'table.local']);
    expect(next.madeBecause).toBe('the previous one does not cover 10.0.0.5, table.local');
    expect((await inDays(0, ['table.local'])).madeBecause).toBeNull();
  });

  test.each([
    ['damaged', 'certificate.pem', 'nonsense', 'the previous one is corrupt'],
    ['missing a readable private key', 'private-key.pem', '', 'the previous one is corrupt'],
  ])('is replaced if it is %s', async (_name, file, text, reason) => {
    await inDays(0);
    await writeFile(join(directory, file), text);
    expect((await inDays(0)).madeBecause).toBe(reason);
    expect((await inDays(0)).madeBecause).toBeNull();
  });

  test('is replaced if its key does not match or is missing', async () => {
    const { key } = await inDays(0);
    await rm(join(directory, 'private-key.pem'));
    expect((await inDays(0)).madeBecause).toBe('there was none');
    await writeFile(join(directory, 'private-key.pem'), key);
    expect((await inDays(0)).madeBecause).toBe('the previous one does not match the private key');
    expect(await readFile(join(directory, 'private-key.pem'), 'utf8')).not.toBe(key);
  });

  test('is not created if it cannot be saved', async () => {
    await mkdir(join(directory, 'certificate.pem'), { recursive: true });
    await expect(inDays(0)).rejects.toThrow('EISDIR');
  });
});

describe('the local certificate authority', () => {
  /** Connects to a server that has the certificate, as a device that trusts the authority and nothing else. */
  async function connect({ cert, key }: Certificate, authority: string, host: string): Promise<string> {
    const server = createServer({ cert, key }, (socket) => socket.on('error', () => undefined).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    try {
      return await new Promise((resolve) => {
        const servername = isIP(host) === 0 ? host : '';
        const socket = tlsConnect({ port, host: '127.0.0.1', ca: authority, servername });
        socket.once('secureConnect', () => resolve('trusted'));
        socket.once('error', ({ message }: Error) => resolve(message));
      });
    } finally {
      server.close();
    }
  }

  test('lets a device trust the server, even after the server certificate is replaced', async () => {
    const first = await inDays(0);
    const authority = first.authority ?? '';
    expect(new X509Certificate(authority).ca).toBe(true);
    expect(await connect(first, authority, 'localhost')).toBe('trusted');
    const next = await inDays(0, [...NAMES, '10.0.0.5', 'table.local']);
    expect(next.cert).not.toBe(first.cert);
    expect(next.authority).toBe(authority);
    expect(await connect(next, authority, 'table.local')).toBe('trusted');
  });

  test('cannot issue a valid certificate for a public site, even if its key is stolen', async () => {
    const { authority } = await inDays(0);
    const stolen = {
      cert: authority ?? '',
      key: await readFile(join(directory, 'authority-key.pem'), 'utf8'),
    };
    const forged = await issueFor(['bank.example'], stolen, Date.now());
    const certificate = { ...(await inDays(0)), ...forged };
    expect(await connect(certificate, stolen.cert, 'bank.example')).toBe('permitted subtree violation');
  });

  test('is not used for a public domain, which gets a self-signed certificate', async () => {
    const made = await inDays(0, [...NAMES, 'tabs.example.org']);
    expect(made.authority).toBeNull();
    expect(await connect(made, made.cert, 'tabs.example.org')).toBe('trusted');
  });

  test('does not replace a certificate that it did not issue', async () => {
    const own = await issueFor(NAMES, null, Date.now());
    await mkdir(directory);
    await writeFile(join(directory, 'certificate.pem'), own.cert);
    await writeFile(join(directory, 'private-key.pem'), own.key);
    expect(await inDays(0)).toMatchObject({ ...own, authority: null, madeBecause: null });
    expect((await readdir(directory)).sort()).toEqual(['certificate.pem', 'private-key.pem']);
  });

  test.each([
    ['is damaged', 0, 'nonsense'],
    ['would expire before that certificate', 3650 - 300, null],
  ])('is replaced along with the next certificate if it %s', async (_name, days, text) => {
    const first = await inDays(0);
    if (text !== null) await writeFile(join(directory, 'authority.pem'), text);
    await rm(join(directory, 'certificate.pem'));
    const next = await inDays(days);
    expect(next.authority).not.toBe(first.authority);
    expect(new X509Certificate(next.authority ?? '').ca).toBe(true);
  });
});
