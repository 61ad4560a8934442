import { messageOf } from '../../../core/common/error-text.ts';
import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import { APP_DEFAULTS } from '../../../shared/config/node-config.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import { createId } from '../../../shared/base/base64url.ts';
import { pageClock } from '../../../tab/browser/page-clock.ts';
import { findMissingPage } from '../../../tab/net/needs.ts';
import { hintStorage, storedKeys, tryToStore, type OwnHints } from '../../../tab/browser/hint-storage.ts';
import { openAppStore } from '../browser/app-database.ts';
import { withEarlySocket } from '../browser/early-socket.ts';
import { announceDeletion, onDeletion } from '../browser/deletion-notices.ts';
import { forgetTakenLink, linkUseOf, onLinkOpened, takenLinkWith } from '../api/taken-link.ts';
import { hasServiceWorker, onPageEvent } from '../../../tab/browser/page.ts';
import { browserWeb } from '../../../tab/browser/web.ts';
import { badInvitation, closed, ClusterError } from '../../../tab/api/cluster-error.ts';
import { openOrReload } from './hot-updates.ts';
import { openNetwork, warn } from './open-network.ts';
import { parseGuestOptions } from '../api/options.ts';
import { testHook } from './test-hook.ts';
import { guestIdOf } from '../guests/protocol/grants.ts';
import { parseGuestLink } from '../api/guest-link.ts';
import { checkX25519 } from '../guests/network/guest-keys.ts';
import { guestSideOf } from '../guests/network/guest-network.ts';
import type { Guest } from '../api/guest-types.ts';
import { CacheStore } from '../guests/cache/cache-store.ts';
import { GuestRevisions } from '../guests/client/guest-revisions.ts';
import { LastSighting } from '../guests/client/last-sighting.ts';
import {
  allGuestsOf,
  checksumOf,
  GuestIdentities,
  identityKeysOf,
  type GuestIdentity,
  type IdentityPlatform,
} from '../common/guest-identities.ts';
import { AppGuest, type GuestSetup } from '../guests/client/app-guest.ts';
import { PAGE_LIMITS } from '../contract/page-limits.ts';

type GuestPlatform = GuestSetup<unknown>['platform'] & IdentityPlatform;

/** An in-memory fallback for `localStorage`, so that a page's guests share their id even if storage is blocked. */
const ownHints: OwnHints = new Map();
let isListening = false;

function forgetOwnHints(notice: string): void {
  ownHints.delete(notice);
  const prefix = STORAGE_KEYS.guestApp.key('');
  for (const [key, { value: app }] of ownHints)
    if (key.startsWith(prefix) && notice === allGuestsOf(app))
      for (const each of identityKeysOf(key.slice(prefix.length))) ownHints.delete(each);
}

function browserGuestPlatform(onWarning: (text: string) => void): GuestPlatform {
  // Clear the in-memory copy of a guest secret when any tab signs out. The listener is never removed, because that can
  // happen after this page has closed its guest.
  if (!isListening) onDeletion(forgetOwnHints);
  isListening = true;
  return {
    clock: pageClock,
    limits: PAGE_LIMITS,
    createSecret: createId,
    onPageEvent,
    hasServiceWorker,
    announceDeletion,
    onDeletion,
    openAppStore,
    tryToStore,
    storedKeys: () => [...new Set([...storedKeys(), ...(ownHints.keys() as Iterable<BrowserKey>)])],
    tabStorage: hintStorage('sessionStorage', () => undefined),
    browserStorage: hintStorage('localStorage', onWarning, ownHints),
  };
}

/** The pages that have opened a guest. A page is identified by its clock, because simulated pages share this module. */
const guestPages = new WeakSet<Clock>();

/**
 * A tab that is restored after a crash can have the link that a sign-out has removed. Later calls of a page pass a link
 * that the app has kept on purpose, as a kiosk does.
 */
async function refuseReturnedLink(
  { clock, tabStorage }: GuestPlatform,
  identities: GuestIdentities,
  link: string,
): Promise<void> {
  const guest = guestPages.has(clock) ? undefined : takenLinkWith(tabStorage, link)?.guest;
  if (guest !== undefined && (await identities.hasSignedOut(guest))) {
    forgetTakenLink(tabStorage, link);
    throw badInvitation('This browser has signed out. Open your link again.');
  }
  guestPages.add(clock);
}

export async function open<V>(options: unknown): Promise<Guest<V>> {
  const hook = testHook();
  const simulated = hook?.simulated;
  const missing = simulated ? null : findMissingPage();
  if (missing !== null) throw new ClusterError('not-running', 'failed', missing.reason);
  const parsed = parseGuestOptions<V>(options, simulated?.baseUrl ?? document.baseURI);
  const { invitation } = options as { invitation?: unknown };
  if (typeof invitation !== 'string') throw new TypeError('invitation: expected a guest’s link');
  const { address, token } = parseGuestLink(invitation);
  if (!simulated) await checkX25519(crypto);
  const platform = simulated?.platform ?? browserGuestPlatform((text) => warn(parsed, text));
  if (linkUseOf(platform.tabStorage, { app: parsed.app, invitation }) === 'other-app')
    throw badInvitation('This tab’s link belongs to another app. Open a guest’s link to this one.');
  const given = simulated?.guestNetwork ?? guestSideOf(withEarlySocket(browserWeb, 'tabraft/early-socket'));
  const network = hook?.adjustGuestNetwork?.(given, platform.clock) ?? given;
  const secretKey = STORAGE_KEYS.guestSecret.key(address);
  const signOutNotices = [secretKey, allGuestsOf(parsed.app)];
  const identities = new GuestIdentities(platform, parsed.app);
  const paths = openNetwork(parsed, simulated !== undefined);
  let hasNotice = false;
  const stopListening = platform.onDeletion((notice) => (hasNotice ||= signOutNotices.includes(notice)));
  const identify = async (): Promise<[GuestIdentity, string, string]> => {
    await refuseReturnedLink(platform, identities, invitation);
    const identity = await identities.claim(address);
    const digests = await Promise.all([network.digest(token), network.digest(identity.secret)]);
    // Chromium also delivers the notice of a sign-out that this page made just before the call.
    while (hasNotice) {
      hasNotice = false;
      if (await identities.hasSignedOut(checksumOf(identity.secret))) throw closed();
    }
    return [identity, ...digests];
  };
  const [{ secret, isDurable, histories }, id, digest] = await identify().finally(stopListening);
  onLinkOpened(platform.tabStorage, address, secretKey, parsed.app, checksumOf(secret));
  const grant = { invitation: id, guest: guestIdOf(digest) };
  const cacheStore = new CacheStore({
    // Bypass `hintStorage`, whose in-memory copy of a failed write would survive when another tab erases the cache.
    storage: () => simulated?.platform.browserStorage ?? localStorage,
    app: parsed.app,
    grant,
    warn: (text) => warn(parsed, text),
  });
  const sightingKey = STORAGE_KEYS.guestSighting.key(address);
  const setup: GuestSetup<V> = {
    ...parsed,
    config: APP_DEFAULTS,
    platform,
    grant,
    cacheStore,
    revisions: new GuestRevisions(histories),
    lastSighting: new LastSighting(platform.browserStorage, sightingKey),
    token,
    secret,
    signOutNotices,
    forgetIdentities: () =>
      identities.forget().catch((error: unknown) => {
        // A browser without IndexedDB can do no more.
        if (!isDurable) return;
        const message = `The sign-out is not saved, so a crash of the browser could undo it: ${messageOf(error)}`;
        throw new ClusterError('not-running', 'unknown', message, { cause: error });
      }),
    forgetOwn() {
      void identities.eraseOwn(address, secret);
      forgetTakenLink(platform.tabStorage, address);
    },
    search: (onChange) => network.search(address, { ...paths, app: parsed.app }, onChange),
  };
  return openOrReload(parsed.app, token, () => {
    const guest = new AppGuest(setup);
    hook?.adjustGuest?.(guest, options);
    // The app learns of a failure through its own calls.
    if (isDurable)
      guest
        .ready()
        .then(() => identities.announceMissed())
        .catch(() => undefined);
    return Promise.resolve(guest);
  });
}
