import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import { APP_DEFAULTS } from '../../shared/config/node-config.ts';
import { isGuestLink } from '../api/guest-link.ts';
import { browserRoomPlatform } from '../browser/platform.ts';
import { hintStorage } from '../../tab/browser/hint-storage.ts';
import { findMissingNeed } from '../../tab/net/needs.ts';
import { badInvitation, ClusterError } from '../../tab/api/cluster-error.ts';
import { AppCluster, type AppSetup } from '../app/app-cluster.ts';
import { allRoomsOf, deleteRoom, listRooms } from '../app/rooms.ts';
import { TabRoom } from '../app/tab-room.ts';
import { linkUseOf, onRoomCreated } from '../api/taken-link.ts';
import { workerStarter } from '../browser/find-worker.ts';
import { browserWeb } from '../../tab/browser/web.ts';
import { guestNetworkOf } from '../guests/network/guest-network.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { openNetwork, tell, warn } from './open-network.ts';
import { parseOptions, type OpeningCall, type ParsedOptions } from '../api/options.ts';
import { openOrReload } from './hot-updates.ts';
import { keeperHook, type RoomOpening } from './keeper-hook.ts';
import { testHook } from './test-hook.ts';
import type { Cluster } from '../api/types.ts';

const GUEST_TAB =
  'This tab has a guest’s link, so it cannot create a room. Open this page in a new tab to create one.';
const GUEST_BROWSER =
  'This browser is a guest of another room, but this page has no link, so it is creating a new, empty room. ' +
  'To return to the other room, open the guest link again.';

/** A call of `openCluster` or `createCluster` whose options have been parsed. */
interface PreparedCall<V> extends Pick<AppSetup<V>, 'platform' | 'isSignedOut'> {
  readonly call: OpeningCall;
  readonly options: unknown;
  readonly parsed: ParsedOptions<V>;
  readonly hook: ReturnType<typeof testHook>;
}

/**
 * Implements `openCluster` and `createCluster`. Each call returns a new instance, so a page can have several clusters
 * open, even for different apps.
 */
export async function open<V>(options: unknown, call: OpeningCall): Promise<Cluster<V>> {
  const hook = testHook();
  const [parsed, platform] = await prepareOpening<V>(options, call);
  // Listen from the start, because fetching the ICE servers can delay the cluster's own listener for seconds.
  let isSignedOut = false;
  const stopListening = platform.onDeletion((id) => (isSignedOut ||= id === allRoomsOf(parsed.app)));
  return openPrepared({ call, parsed, platform, hook, options, isSignedOut: () => isSignedOut }).finally(
    stopListening,
  );
}

async function openPrepared<V>({
  call,
  parsed,
  platform,
  hook,
  options,
  isSignedOut,
}: PreparedCall<V>): Promise<Cluster<V>> {
  const isNew = call === 'createCluster';
  const tabRoom = new TabRoom(platform, parsed.app);
  const secret = isNew ? null : await tabRoom.choose(parsed);
  // A browser that has only been a guest is about to create an empty room, perhaps by mistake. Warn instead of
  // throwing, because a guest may also want to host a room.
  if (!isNew && secret === null && (await isOnlyGuest(platform, parsed.app))) warn(parsed, GUEST_BROWSER);
  const network = openNetwork(parsed, hook?.simulated !== undefined);
  await network.iceServers.renew();
  const { voting, storage = APP_DEFAULTS.storage.kind } = parsed;
  const setup: AppSetup<V> = {
    ...parsed,
    secret: secret && (await tabRoom.followMoves(secret, parsed)),
    askedSecret: secret,
    isSignedOut,
    ...(isNew && { secret: platform.createSecret(), bootstrap: true }),
    platform,
    config: { ...APP_DEFAULTS, voting, storage: { kind: storage } },
    network,
    guestNetwork: hook?.simulated ? hook.simulated.guestNetwork : guestNetworkOf(browserWeb),
    onNotice: tell,
  };
  const start = (chosen: AppSetup<V>): Promise<Cluster<V>> =>
    AppCluster.open(hook?.adjust(chosen, options) ?? chosen);
  const opening: RoomOpening<V> = {
    secret,
    asAsked: () => openOrReload(parsed.app, setup.secret, () => start(setup)),
    asKeeper: () => start({ ...setup, keeper: true }),
    restore: (from) =>
      start({
        ...setup,
        from,
        askedSecret: null,
        secret: platform.createSecret(),
        bootstrap: true,
        guestNetwork: undefined,
      }),
    list: () => listRooms(platform, parsed.app),
    erase: (other) => deleteRoom(platform, parsed.app, other),
  };
  const cluster = await (keeperHook()?.open(opening) ?? opening.asAsked());
  if (isNew) onRoomCreated(platform.tabStorage, parsed.app);
  return cluster;
}

/** Whether the browser is a guest in one of the app's rooms, and a member of none. */
async function isOnlyGuest(platform: RoomPlatform, app: string): Promise<boolean> {
  const isGuest = platform.browserStorage.getItem(STORAGE_KEYS.lastGuestRoom.key(app)) !== null;
  return isGuest && (await listRooms(platform, app)).length === 0;
}

/**
 * Like `prepare`, but ignores a link that `takeLink` stored earlier if it belongs to another app, or is a guest link
 * that the tab has already opened. After ignoring a guest link, it throws instead of letting the tab create a room.
 */
async function prepareOpening<V>(
  options: unknown,
  call: OpeningCall,
): Promise<[ParsedOptions<V>, RoomPlatform]> {
  const given = Object(options) as { readonly invitation?: string };
  const tabStorage =
    testHook()?.simulated?.platform.tabStorage ?? hintStorage('sessionStorage', () => undefined);
  const use = linkUseOf(tabStorage, given);
  const isGuest = use === 'used' && isGuestLink(given.invitation ?? '');
  const ignoresLink = isGuest || use === 'other-app';
  const [parsed, platform] = await prepare<V>(ignoresLink ? { ...given, invitation: '' } : options, call);
  if (isGuest && parsed.roomId === undefined && (await listRooms(platform, parsed.app)).length === 0)
    throw badInvitation(GUEST_TAB);
  return [parsed, platform];
}

/** Parses the options and creates the platform. Throws if the environment is unsupported or an option is invalid. */
export async function prepare<V>(
  options: unknown,
  call: Parameters<typeof parseOptions>[2],
): Promise<[ParsedOptions<V>, RoomPlatform]> {
  const simulated = testHook()?.simulated;
  if (simulated) return [parseOptions<V>(options, simulated.baseUrl, call), simulated.platform];
  const missing = await findMissingNeed();
  if (missing !== null) throw new ClusterError('not-running', 'failed', missing.reason);
  const parsed = parseOptions<V>(options, document.baseURI, call);
  return [parsed, browserRoomPlatform(workerStarter(parsed.worker), (text) => warn(parsed, text))];
}
