import { APP_DEFAULTS } from '../../shared/config/node-config.ts';
import { isGuestLink } from '../api/guest-link.ts';
import { browserRoomPlatform } from '../browser/platform.ts';
import { hintStorage } from '../../tab/browser/hint-storage.ts';
import { findMissingFeature, findMissingStorage, type MissingNeed } from '../../tab/net/needs.ts';
import { ClusterError } from '../../tab/api/cluster-error.ts';
import { AppCluster, type AppSetup } from '../app/app-cluster.ts';
import { OpeningNotices } from '../app/deletion-notices.ts';
import { RoomDeletion } from '../app/room-deletion.ts';
import { listRooms } from '../app/rooms.ts';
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

interface Prepared<V> {
  readonly parsed: ParsedOptions<V>;
  readonly platform: RoomPlatform;
  /** Rejects if the browser does not let the site store data. */
  readonly checkStorage: () => Promise<void>;
}

/** A call of `openCluster` or `createCluster` whose options have been parsed. */
interface PreparedCall<V> extends Prepared<V>, Pick<AppSetup<V>, 'notices'> {
  readonly call: OpeningCall;
  readonly options: unknown;
  readonly ignoresGuestLink: boolean;
  readonly hook: ReturnType<typeof testHook>;
}

/**
 * Implements `openCluster` and `createCluster`. Each call returns a new instance, so a page can have several clusters
 * open, even for different apps.
 */
export async function open<V>(options: unknown, call: OpeningCall): Promise<Cluster<V>> {
  const hook = testHook();
  const { ignoresGuestLink, ...prepared } = prepareOpening<V>(options, call);
  const { parsed, platform } = prepared;
  const notices = new OpeningNotices(platform, parsed.app);
  try {
    await prepared.checkStorage();
    await notices.skipEarlierDeletions((clusterId) => mightOpen(prepared, call, clusterId));
    return await openPrepared({ ...prepared, call, hook, options, notices, ignoresGuestLink });
  } finally {
    notices.stopListening();
  }
}

/** Whether the call's choice of a room can depend on this one. Without a link, it chooses from the catalog. */
async function mightOpen<V>(
  { parsed, platform }: Prepared<V>,
  call: OpeningCall,
  clusterId: string,
): Promise<boolean> {
  if (call === 'createCluster') return false;
  if (parsed.secret === null || parsed.roomId !== undefined) return true;
  return (await platform.deriveKeys(parsed.secret, parsed.app)).clusterId === clusterId;
}

async function openPrepared<V>({
  call,
  parsed,
  platform,
  hook,
  options,
  notices,
  ignoresGuestLink,
}: PreparedCall<V>): Promise<Cluster<V>> {
  const isNew = call === 'createCluster';
  const tabRoom = new TabRoom(platform, parsed.app);
  const secret = isNew ? null : await tabRoom.choose(parsed, ignoresGuestLink);
  const network = openNetwork(parsed, hook?.simulated !== undefined);
  await network.iceServers.renew();
  const { voting, storage = APP_DEFAULTS.storage.kind } = parsed;
  const setup: AppSetup<V> = {
    ...parsed,
    secret: secret && (await tabRoom.followMoves(secret, parsed)),
    askedSecret: secret,
    notices,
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
    erase: (other) => new RoomDeletion(platform, parsed.app).deleteRoom(other),
  };
  const cluster = await (keeperHook()?.open(opening) ?? opening.asAsked());
  if (isNew) onRoomCreated(platform.tabStorage, parsed.app);
  return cluster;
}

/**
 * Like `prepare`, but ignores a link that `takeLink` stored earlier if it belongs to another app, or is a guest link
 * that the tab has already opened.
 */
function prepareOpening<V>(
  options: unknown,
  call: OpeningCall,
): Prepared<V> & { readonly ignoresGuestLink: boolean } {
  const given = Object(options) as { readonly invitation?: string };
  const tabStorage =
    testHook()?.simulated?.platform.tabStorage ?? hintStorage('sessionStorage', () => undefined);
  const use = linkUseOf(tabStorage, given);
  const isGuest = use === 'used' && isGuestLink(given.invitation ?? '');
  const ignoresLink = isGuest || use === 'other-app';
  const prepared = prepare<V>(ignoresLink ? { ...given, invitation: '' } : options, call);
  return { ...prepared, ignoresGuestLink: isGuest };
}

/**
 * Parses the options and creates the platform. Throws if the environment is unsupported or an option is invalid. It is
 * synchronous, so that openings and deletions take effect in the order of their calls.
 */
export function prepare<V>(options: unknown, call: Parameters<typeof parseOptions>[2]): Prepared<V> {
  const simulated = testHook()?.simulated;
  if (simulated) {
    const parsed = parseOptions<V>(options, simulated.baseUrl, call);
    return { parsed, platform: simulated.platform, checkStorage: () => Promise.resolve() };
  }
  throwIfMissing(findMissingFeature());
  const parsed = parseOptions<V>(options, document.baseURI, call);
  return {
    parsed,
    platform: browserRoomPlatform(workerStarter(parsed.worker), (text) => warn(parsed, text)),
    checkStorage: async () => throwIfMissing(await findMissingStorage()),
  };
}

function throwIfMissing(missing: MissingNeed | null): void {
  if (missing !== null) throw new ClusterError('not-running', 'failed', missing.reason);
}
