import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import { APP_DEFAULTS } from '../../../shared/config/node-config.ts';
import { isGuestLink } from '../api/guest-link.ts';
import { browserRoomPlatform } from '../browser/platform.ts';
import { hintStorage } from '../../../tab/browser/hint-storage.ts';
import { findMissingFeature, findMissingStorage, type MissingNeed } from '../../../tab/net/needs.ts';
import { closed, ClusterError } from '../../../tab/api/cluster-error.ts';
import { AppCluster, type AppSetup } from '../app/app-cluster.ts';
import { OpeningNotices } from '../app/deletion-notices.ts';
import { deletionErrorOf, RoomDeletion } from '../app/room-deletion.ts';
import { AppHandle } from '../member/app-handle.ts';
import { watchKeptRoom } from '../app/kept-rooms.ts';
import { RECORD_NAMES, type AppRecords } from '../common/app-records.ts';
import { GuestIdentities } from '../common/guest-identities.ts';
import { fragmentOf } from '../../../tab/net/fragment.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import { listRooms } from '../app/rooms.ts';
import { TabRoom } from '../app/tab-room.ts';
import { forgetTakenLink, linkUseOf, onRoomCreated } from '../api/taken-link.ts';
import { workerStarter } from '../browser/find-worker.ts';
import { browserWeb } from '../../../tab/browser/web.ts';
import { guestNetworkOf } from '../guests/network/guest-network.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { openNetwork, tell, warn } from './open-network.ts';
import { parseOptions, type OpeningCall, type ParsedOptions } from '../api/options.ts';
import { openOrReload } from './hot-updates.ts';
import { keeperHook, type RoomOpening } from './keeper-hook.ts';
import { testHook } from './test-hook.ts';
import type { Cluster, KnownCluster } from '../api/types.ts';

const UNRECORDED =
  'The storage is too full to record that this browser has deleted a room. Free some space, or repeat the deletion.';

type Hook = ReturnType<typeof testHook>;

interface Prepared<V> {
  readonly parsed: ParsedOptions<V>;
  readonly platform: RoomPlatform;
  /** Rejects if the browser does not let the site store data. */
  readonly checkStorage: () => Promise<void>;
  readonly deletion: RoomDeletion;
}

/** A call of `openCluster` or `createCluster` whose options have been parsed. */
interface PreparedCall<V> extends Prepared<V> {
  readonly notices: OpeningNotices;
  readonly call: OpeningCall;
  readonly options: unknown;
  readonly records: AppRecords;
  /** Whether the browser or the tab's link is a guest's. */
  readonly isGuest: boolean;
  readonly hook: Hook;
}

/**
 * Implements `openCluster` and `createCluster`. Each call returns a new instance, so a page can have several clusters
 * open, even for different apps.
 */
export async function open<V>(options: unknown, call: OpeningCall): Promise<Cluster<V>> {
  const hook = testHook();
  const { ignoresGuestLink, isUsedLink, ...prepared } = prepareOpening<V>(options, call);
  const { parsed, platform, deletion } = prepared;
  const notices = new OpeningNotices(platform, parsed.app, deletion.requests);
  try {
    await prepared.checkStorage();
    const { records, isGuest } = await catchUp(prepared);
    const isOutdated =
      isUsedLink && parsed.secret !== null && (await isOutdatedLink(prepared, parsed.secret, records));
    const asked = isOutdated ? { ...prepared, parsed: { ...parsed, secret: null } } : prepared;
    await deletion.locks.untilDeleted((clusterId) => mightOpen(asked, call, clusterId));
    notices.discardIds();
    // The request would be repeated, and delete the room that this call opens.
    if (deletion.isPending(asked.parsed.secret)) throw new ClusterError('not-running', 'failed', UNRECORDED);
    return await openPrepared({
      ...asked,
      call,
      hook,
      options,
      notices,
      records,
      isGuest: isGuest || ignoresGuestLink,
    });
  } finally {
    notices.stopListening();
    // The opening has reported any problem of the storage, and the next one tries again.
    resumeDeletions(prepared, hook).catch(() => undefined);
  }
}

/** Implements `listClusters`. */
export async function list(options: unknown): Promise<KnownCluster[]> {
  const prepared = prepare(options, 'listClusters');
  await prepared.checkStorage();
  await catchUp(prepared);
  const rooms = await listRooms(prepared.platform, prepared.parsed.app);
  return rooms.filter(
    ({ invitation }) => !prepared.deletion.isPending(invitation.slice(fragmentOf('').length)),
  );
}

/** Applies the recorded deletions, and removes from `localStorage` what a crash has brought back after earlier ones. */
async function catchUp<V>({
  parsed,
  platform,
  deletion,
}: Prepared<V>): Promise<{ records: AppRecords; isGuest: boolean }> {
  const records = await deletion.hideRequested();
  await deletion.eraser.removeReturnedKeys(records);
  return { records, isGuest: await new GuestIdentities(platform, parsed.app).review(records) };
}

/** A tab that is restored after a crash can have the link that a deletion has removed. This removes it again. */
async function isOutdatedLink<V>(
  { parsed, platform, deletion }: Prepared<V>,
  secret: string,
  records: AppRecords,
): Promise<boolean> {
  if (!(await deletion.isDeleted(await platform.deriveKeys(secret, parsed.app), records))) return false;
  forgetTakenLink(platform.tabStorage, secret);
  return true;
}

async function resumeDeletions<V>({ parsed, platform, deletion }: Prepared<V>, hook: Hook): Promise<void> {
  const watch = (room: ClusterKeys): Promise<void> =>
    watchKeptRoom(handOverSetupOf(parsed, platform, hook, room), deletion, room);
  await Promise.all((await deletion.resume()).map(watch));
}

/** Implements `deleteCluster` and `deleteAllClusters`. */
export async function deleteRooms(
  options: unknown,
  call: 'deleteCluster' | 'deleteAllClusters',
): Promise<void> {
  const { parsed, checkStorage, deletion } = prepare(options, call);
  const { secret, roomId, force = false } = parsed;
  if (call === 'deleteCluster' && secret === null)
    throw new TypeError('invitation: expected the invitation of the cluster to delete');
  try {
    await deletion.delete(call === 'deleteCluster' ? { secret, roomId, force } : { secret: null, force });
  } catch (error) {
    // A deletion must begin in the task of the call, so the storage is checked only to explain a failure.
    await checkStorage();
    throw error instanceof TypeError ? error : deletionErrorOf(error);
  }
}

/** Whether the call's choice of a room can depend on this one. Without a link, it chooses among those not hidden. */
async function mightOpen<V>(
  { parsed, platform, deletion }: Prepared<V>,
  call: OpeningCall,
  clusterId: string,
): Promise<boolean> {
  if (call === 'createCluster') return false;
  if (parsed.secret === null || parsed.roomId !== undefined)
    return deletion.states.hintOf(clusterId) === null;
  return (await platform.deriveKeys(parsed.secret, parsed.app)).clusterId === clusterId;
}

async function openPrepared<V>({
  call,
  parsed,
  platform,
  hook,
  options,
  notices,
  records,
  isGuest,
  deletion,
}: PreparedCall<V>): Promise<Cluster<V>> {
  const isNew = call === 'createCluster';
  const tabRoom = new TabRoom(platform, parsed.app);
  const secret = isNew ? null : await tabRoom.choose(parsed, isGuest);
  // From now on, a sign-out is the next user's.
  if (records.has(RECORD_NAMES.signOut) && notices.noticeFor() === null)
    await platform.openAppStore(parsed.app).update((each) => each.delete(RECORD_NAMES.signOut));
  if (secret !== null && secret === parsed.secret) {
    const keys = await platform.deriveKeys(secret, parsed.app);
    const isWanted = (): boolean => notices.noticeFor(keys) === null;
    if (isWanted()) await deletion.reopen(keys, isWanted);
    if (!isWanted()) throw closed();
  }
  const common = commonSetupOf(parsed, platform, hook);
  await common.network.iceServers.renew();
  const { signalingUrl, relay, iceServers } = parsed;
  const setup: AppSetup<V> = {
    ...common,
    secret: secret && (await tabRoom.followMoves(secret, parsed)),
    askedSecret: secret,
    notices,
    ...(isNew && { secret: platform.createSecret(), bootstrap: true }),
    // The app's own ICE servers may have credentials, so they are not stored.
    savedNetwork: JSON.stringify({ signalingUrl, relay, iceServers: iceServers && [] }),
    guestNetwork: hook?.simulated ? hook.simulated.guestNetwork : guestNetworkOf(browserWeb),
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
    erase: (other) => deletion.delete({ secret: other, force: true }),
  };
  const cluster = await (keeperHook()?.open(opening) ?? opening.asAsked());
  if (isNew) onRoomCreated(platform.tabStorage, parsed.app);
  return cluster;
}

function commonSetupOf<V>(parsed: ParsedOptions<V>, platform: RoomPlatform, hook: Hook): AppSetup<V> {
  const { voting, storage = APP_DEFAULTS.storage.kind } = parsed;
  return {
    ...parsed,
    askedSecret: null,
    notices: { noticeFor: () => null, addMissed: () => Promise.resolve() },
    platform,
    config: { ...APP_DEFAULTS, voting, storage: { kind: storage } },
    network: openNetwork(parsed, hook?.simulated !== undefined),
    onNotice: tell,
  };
}

/** A deletion connects as the room last did, unless the call names a signaling server. */
function handOverSetupOf<V>(
  parsed: ParsedOptions<V>,
  platform: RoomPlatform,
  hook: Hook,
  { clusterId }: ClusterKeys,
): AppSetup<V> {
  const key = STORAGE_KEYS.roomNetwork.key(clusterId);
  const saved = parsed.signalingUrl === null ? platform.browserStorage.getItem(key) : null;
  const connection = JSON.parse(saved ?? '{}') as Partial<ParsedOptions<V>>;
  return commonSetupOf({ ...parsed, ...connection }, platform, hook);
}

function deletionOf<V>(
  parsed: ParsedOptions<V>,
  platform: RoomPlatform,
  hook: Hook,
  options: unknown,
): RoomDeletion {
  return new RoomDeletion(platform, parsed.app, (run) => {
    const setup = handOverSetupOf(parsed, platform, hook, run.keys);
    const { app, config, network } = hook?.adjust(setup, options) ?? setup;
    const ignore = (): void => undefined;
    const callbacks = { isDeleted: () => true, onCreated: ignore, onChange: ignore, onNotice: ignore };
    return new AppHandle({ ...run, ...callbacks, app, config, network, platform });
  });
}

/**
 * Like `prepare`, but ignores a link that `takeLink` stored earlier if it belongs to another app, or is a guest link
 * that the tab has already opened.
 */
function prepareOpening<V>(
  options: unknown,
  call: OpeningCall,
): Prepared<V> & { readonly ignoresGuestLink: boolean; readonly isUsedLink: boolean } {
  const given = Object(options) as { readonly invitation?: string };
  const tabStorage =
    testHook()?.simulated?.platform.tabStorage ?? hintStorage('sessionStorage', () => undefined);
  const use = linkUseOf(tabStorage, given);
  const isGuest = use === 'used' && isGuestLink(given.invitation ?? '');
  const ignoresLink = isGuest || use === 'other-app';
  const prepared = prepare<V>(ignoresLink ? { ...given, invitation: '' } : options, call);
  return { ...prepared, ignoresGuestLink: isGuest, isUsedLink: use === 'used' };
}

/**
 * Parses the options and creates the platform. Throws if the environment is unsupported or an option is invalid. It is
 * synchronous, so that openings and deletions take effect in the order of their calls.
 */
function prepare<V>(options: unknown, call: Parameters<typeof parseOptions>[2]): Prepared<V> {
  const hook = testHook();
  const simulated = hook?.simulated;
  if (!simulated) throwIfMissing(findMissingFeature());
  const parsed = parseOptions<V>(options, simulated?.baseUrl ?? document.baseURI, call);
  const platform =
    simulated?.platform ?? browserRoomPlatform(workerStarter(parsed.worker), (text) => warn(parsed, text));
  return {
    parsed,
    platform,
    checkStorage: async () => throwIfMissing(simulated ? null : await findMissingStorage()),
    deletion: deletionOf(parsed, platform, hook, options),
  };
}

function throwIfMissing(missing: MissingNeed | null): void {
  if (missing !== null) throw new ClusterError('not-running', 'failed', missing.reason);
}
