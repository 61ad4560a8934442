import { messageOf } from '../../core/common/error-text.ts';

/** A requirement of a node that this page's browser does not meet. */
export interface MissingNeed {
  readonly kind: 'page' | 'secure-address' | 'feature' | 'storage';
  readonly reason: string;
}

/** The required browser features, in the order in which a node uses them. */
const FEATURES: readonly (readonly [name: string, isThere: () => boolean])[] = [
  ['Worker', () => typeof Worker !== 'undefined'],
  ['BroadcastChannel', () => typeof BroadcastChannel !== 'undefined'],
  ['crypto.subtle', () => 'subtle' in crypto],
  ['navigator.locks', () => 'locks' in navigator],
  ['indexedDB', () => typeof indexedDB !== 'undefined'],
  // The newest features that the library needs. They set the minimum versions in the README.
  ['indexedDB.databases', () => typeof indexedDB === 'undefined' || 'databases' in indexedDB],
  ['Array.toSorted', () => 'toSorted' in []],
];

/** The error names that suggest a full disk. Chromium may report a full disk only as an `UnknownError`. */
const DISK_ERRORS = ['QuotaExceededError', 'UnknownError'];

/**
 * Returns the first requirement that this browser does not meet, or null. Call it before opening a cluster. WebRTC is
 * optional, so it is not checked here (see `hasWebRtc`).
 */
export async function findMissingNeed(): Promise<MissingNeed | null> {
  return findMissingFeature() ?? findMissingStorage();
}

/** The part of `findMissingNeed` that needs no waiting. */
export function findMissingFeature(): MissingNeed | null {
  const missing = findMissingPage();
  if (missing !== null) return missing;
  const absent = FEATURES.filter(([, isThere]) => !isThere()).map(([name]) => name);
  if (absent.length === 0) return null;
  return { kind: 'feature', reason: `This browser lacks ${absent.join(', ')}: it may be too old.` };
}

export async function findMissingStorage(): Promise<MissingNeed | null> {
  const cause = await whyNoStorage();
  if (cause === null) return null;
  return {
    kind: 'storage',
    reason: `This browser does not let ${location.origin} store data: ${cause}.`,
  };
}

/** Checks that the code runs in a browser page in a secure context, which is all that a guest needs. */
export function findMissingPage(): MissingNeed | null {
  if (!isBrowserPage())
    return {
      kind: 'page',
      reason:
        'A cluster can only be opened in a browser page. For tests in Node, jsdom or happy-dom, use tabraft/testing.',
    };
  const { origin } = location;
  if (!isSecureContext)
    return {
      kind: 'secure-address',
      reason: `${origin} is not secure: a cluster needs https: or localhost. In an iframe, so does every parent page.`,
    };
  return null;
}

/** Whether this code runs in a browser page. jsdom and happy-dom count only if a test has supplied all `FEATURES`. */
function isBrowserPage(): boolean {
  if (typeof document === 'undefined' || typeof isSecureContext === 'undefined') return false;
  if (!/jsdom|HappyDOM/.test(navigator.userAgent)) return true;
  return isSecureContext && FEATURES.every(([, isThere]) => isThere());
}

export function hasWebRtc(): boolean {
  return typeof RTCPeerConnection !== 'undefined';
}

/**
 * Returns the reason why storage is unavailable, or null. Any error counts, because browsers report blocked site data
 * differently.
 */
async function whyNoStorage(): Promise<string | null> {
  try {
    await navigator.locks.request('tabraft/needs', { mode: 'shared' }, () => undefined);
    await indexedDB.databases();
    return null;
  } catch (error) {
    return `${causeOf(error)} (${messageOf(error).replace(/\.$/, '')})`;
  }
}

function causeOf(error: unknown): string {
  if (error instanceof DOMException && DISK_ERRORS.includes(error.name))
    return 'its disk may be full, or its storage corrupt';
  // Detect a sandbox by `globalThis.origin`, because `location.origin` is unaffected. Exclude `file:` pages, which also
  // have an opaque origin but can store data.
  if (globalThis.origin === 'null' && location.protocol !== 'file:')
    return 'the page is in a sandbox, which needs allow-same-origin';
  return 'cookies and site data are blocked';
}
