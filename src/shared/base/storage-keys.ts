type Store = 'localStorage' | 'sessionStorage';

/**
 * The longest time that a key is kept.
 *
 * - `tab`: until the tab closes.
 * - `member`: until the member's replica is deleted.
 * - `room`: until the browser deletes the room, or its guest signs out.
 * - `site`: until the user clears the site's data.
 */
type Lifetime = 'tab' | 'member' | 'room' | 'site';

/**
 * A Web Storage key, branded with its store. Only `STORAGE_KEYS` creates such keys, so the compiler rejects keys that
 * are undeclared or used with the wrong store.
 */
export type StorageKey<S extends Store = Store> = string & { readonly store: S };
export type BrowserKey = StorageKey<'localStorage'>;
export type TabKey = StorageKey<'sessionStorage'>;

interface KeyDefinition<S extends Store, Parts extends unknown[]> {
  readonly store: S;
  readonly lifetime: Lifetime;
  readonly key: (...parts: Parts) => StorageKey<S>;
}

function define<S extends Store, Parts extends unknown[]>(
  store: S,
  lifetime: Lifetime,
  nameOf: (...parts: Parts) => string,
): KeyDefinition<S, Parts> {
  return { store, lifetime, key: (...parts) => nameOf(...parts) as StorageKey<S> };
}

/** Returns the prefix of a room's storage keys, databases and locks. Deleting the room removes everything under it. */
export function roomPrefix(clusterId: string): string {
  return `tabraft/${clusterId}/`;
}

const ofRoom = (name: string) => (clusterId: string) => roomPrefix(clusterId) + name;
const ofMember = (name: string) => (clusterId: string, member: string) =>
  `${roomPrefix(clusterId)}${member}/${name}`;
const ofVersion = (subject: string): string => `tabraft/version/${subject}`;

/**
 * Every Web Storage key of the library and the lab. Web Storage can be full, blocked or cleared by the app, so each entry
 * states the effect of losing it. Tabs of other releases read the same keys: never rename one.
 */
export const STORAGE_KEYS = {
  // ── Which room and member a tab opens ─────────────────────────────────────────────────────────

  /**
   * The link that `takeLink` removed from the address, and the app that opened it. It stays until the tab leaves that
   * room. `tabraft/vite` reads it too. If lost, a guest needs its link again.
   */
  takenLink: define('sessionStorage', 'tab', () => 'tabraft/link'),
  /** The id of the tab's last room. If lost, a reload opens the browser's last room. */
  tabRoom: define('sessionStorage', 'tab', (app: string) => `tabraft/room/${app}`),
  /**
   * The secret of the room to which the tab has moved, while a full disk keeps that room out of the catalog. If lost, a
   * reload returns to the old room.
   */
  tabSecret: define('sessionStorage', 'tab', (app: string) => `tabraft/unlisted-move/${app}`),
  /** The id of the room to which the tab has moved from this one. If lost, a reload with the old link may return. */
  tabMove: define('sessionStorage', 'tab', (app: string, roomId: string) => `tabraft/moved/${app}/${roomId}`),
  /**
   * The secrets of the joined rooms whose catalog entries are being written. If lost, a page that unloads during that
   * write leaves its room unlisted until the link is opened again. An old value lists only rooms that have a replica.
   */
  pendingRooms: define('localStorage', 'room', (app: string) => `tabraft/pending/${app}`),
  /**
   * The ids of the rooms that may have a replica, but no catalog entry. IndexedDB has them too, unless the disk was full.
   * An old value names rooms that are listed or gone.
   */
  unlistedRooms: define('localStorage', 'room', (app: string) => `tabraft/unlisted/${app}`),
  /**
   * A deletion or sign-out that is not carried out yet. If lost, one whose page closes at once may have no effect. If it
   * returns, IndexedDB says that it is consumed.
   */
  request: define('localStorage', 'room', (id: string) => `tabraft/request/${id}`),
  /** A copy of an app's requests to delete rooms, for tabs of 2.0.0 and `takeLink`. */
  deletionRequests: define('localStorage', 'room', (app: string) => `tabraft/deletions/${app}`),
  /** Changes when a request of 2.0.0 is consumed. If lost, an equal request of such a tab may count as consumed. */
  deletionEpoch: define('localStorage', 'site', (app: string) => `tabraft/deletion-epoch/${app}`),
  /** A copy of how far a hidden room's deletion has come. It counts only if IndexedDB has no state for the room. */
  deletionState: define('localStorage', 'room', (clusterId: string) => `tabraft/deletion/${clusterId}`),
  /** How the room last connected. If lost or old, deleting the closed room needs the `signaling` option to hand over. */
  roomNetwork: define('localStorage', 'room', ofRoom('network')),
  /** The member id for the tab's nth opening of a room. If lost, a reload may run a different stored member. */
  tabMember: define(
    'sessionStorage',
    'tab',
    (clusterId: string, nth: number) => `${roomPrefix(clusterId)}${nth}`,
  ),
  /**
   * The log index up to which the tab has shown data. If lost or old, local reads after a reload may return older data.
   * One from a discarded replica makes them wait until the new log is as long.
   */
  shownIndex: define('sessionStorage', 'tab', (tabMember: string) => `${tabMember}/shown`),
  /**
   * The stored member that a new tab tries first, because it may be the only voter. This is the browser's last leader
   * or, in an app, a member whose tab stayed open after the leader's tab closed. If lost or old, a new tab may start
   * more slowly, with an older replica.
   */
  preferredMember: define('localStorage', 'room', ofRoom('leader')),

  // ── Members ───────────────────────────────────────────────────────────────────────────────────

  /**
   * The browser's `self.id` in the room. If lost, the id is read from IndexedDB, and a reloaded tab discards the link
   * saved in `takenLink`. IndexedDB overrules an old value.
   */
  selfId: define('localStorage', 'room', ofRoom('self')),
  /** The shared clock's offset from the device's date. If lost or old, a tab that is alone falls back to that date. */
  clockOffset: define('localStorage', 'room', ofRoom('clock')),
  /**
   * A record that the device's date was recently set back. If lost, correcting the date makes the shared clock jump
   * forward by the same amount. An old one returns with the matching `clockOffset`, so the correction is repeated.
   */
  clockStepBack: define('localStorage', 'room', ofRoom('step-back')),
  /**
   * The cluster time up to which this browser has started action timers. If lost or old, a timer that hung one page may
   * run again and hang another.
   */
  timersBegun: define('localStorage', 'room', ofRoom('timers')),
  /**
   * The voters that remained when a member left. If lost or old, the status may list that member as missing during an
   * outage.
   */
  lastVoters: define('localStorage', 'room', ofRoom('last-voters')),
  /** The member's page and lease. If lost or old, the locks of a crashed tab stay held until the lease expires. */
  lease: define('localStorage', 'member', ofMember('lease')),
  /**
   * The member's last applied write. If lost or old, and the browser profile has been cloned, the clone can silently
   * overwrite the writes made in the last half second before a tab closed. An old value also hides a write from
   * `Redirects`, but `compareRelatives` finds it. One from a replaced history can repeat that fork's report.
   */
  seenWrite: define('localStorage', 'member', ofMember('seen')),
  /**
   * The members whose `seenWrite` a starting tab reads, if the browser stores several. If lost or old, local reads in
   * an outage may use an older replica than the browser's newest.
   */
  storedMembers: define('localStorage', 'room', ofRoom('members')),
  /**
   * The last revision that the member's watches have shown, if it is above `seenWrite`. If lost or old, a watch that
   * resumes from it on the other side of a copied browser may skip writes.
   */
  watchedRevision: define('localStorage', 'member', ofMember('watched')),
  /** Written and removed at once, to test whether `localStorage` has space. Nothing reads it. */
  probe: define('localStorage', 'site', () => 'tabraft/probe'),
  /**
   * A flag, with the value `stored` or `lost`, showing that the browser once stored the room's data. Without the flag,
   * an eviction of that data causes no warning. An old flag can cause a false warning.
   */
  roomCopyFlag: define('localStorage', 'room', ofRoom('copy')),
  /**
   * Like `roomCopyFlag`, for an app's last room. If lost, an eviction that includes the room list causes no warning. An
   * old flag can cause a false warning.
   */
  appCopyFlag: define('localStorage', 'room', (app: string) => `tabraft/copy/${app}`),

  // ── Successors and forks (`Lineage`) ──────────────────────────────────────────────────────────

  /**
   * The secret of the room's successor. If lost, the tab learns it again while that room is open. An old value is
   * advised until an attempt to join it fails.
   */
  successor: define('localStorage', 'room', ofRoom('successor')),
  /**
   * The secret of a fork's other side. If lost, the tab learns it again while that side is open. An old value also
   * names a related room.
   */
  otherSide: define('localStorage', 'room', ofRoom('outdated')),
  /**
   * Identifies the replica from which the room with `secret` was created. It never changes. If lost, the status cannot
   * tell whether that room started from older data.
   */
  base: define(
    'localStorage',
    'room',
    (clusterId: string, secret: string) => `${roomPrefix(clusterId)}base/${secret}`,
  ),
  /** The room that this browser left to join this one. If lost or old, a local read may return an empty replica. */
  predecessor: define('localStorage', 'room', ofRoom('predecessor')),
  /**
   * The rooms that tabs have recently left to join this one. If lost or old, only the earlier rooms that are recorded
   * in this room's data are contacted.
   */
  predecessors: define('localStorage', 'room', ofRoom('predecessors')),
  /**
   * The time until which the status reports a fork. If lost, reporting stops until the other side is seen again. An old
   * value does the same, or brings back a dismissed report.
   */
  forkedUntil: define('localStorage', 'room', ofRoom('forked')),
  /**
   * The last change to a fork's report. If lost or old, the fork's kind is `unknown`, or a dismissed report returns.
   */
  forkRecord: define('localStorage', 'room', ofRoom('fork-record')),
  /**
   * Set once a fork involving this closed tab's member has been reported. It never changes. If lost, the fork is
   * reported again.
   */
  reportedMember: define('localStorage', 'room', ofMember('reported')),
  /**
   * For a stored member of an earlier room, the index of its last write and its room's `openedAt` when its data was
   * compared with this room's. If lost or old, the comparison is repeated.
   */
  comparedMember: define('localStorage', 'room', ofMember('compared')),
  /**
   * How far the browser has followed the app's successors and abandoned replicas. It stays until the app's last room is
   * deleted. If lost or old, the next opening restores it from IndexedDB (`HistoryRecord`), up to the last second
   * before a crash.
   */
  seenHistories: define('localStorage', 'room', (app: string) => `tabraft/histories/${app}`),
  /**
   * The latest invitation revocations that the browser has seen. If lost or old, IndexedDB has them
   * (`KnownRevocations`), unless the disk was full.
   */
  revocations: define('localStorage', 'room', ofRoom('revocations')),
  /** Like `revocations`, for the latest update of each invitation. */
  invitationUpdates: define('localStorage', 'room', ofRoom('invitation-updates')),
  /**
   * The secret of the last room that could not be joined for `reason`. If lost, the status advises joining it again. An
   * old value changes only the advice, because a join compares the data again.
   */
  failedJoin: define(
    'localStorage',
    'room',
    (clusterId: string, reason: string) => roomPrefix(clusterId) + reason,
  ),

  // ── Outdated pages ────────────────────────────────────────────────────────────────────────────

  /** The highest version that the tab has seen. If lost or old, the status advises another reload. */
  seenVersion: define('sessionStorage', 'tab', ofVersion),
  /** The version for which the user was asked to close all tabs. If lost or old, the status asks again. */
  closedForVersion: define('localStorage', 'site', ofVersion),

  // ── Guests ────────────────────────────────────────────────────────────────────────────────────

  /**
   * A copy of the secret from which a guest's `self.id` is derived. If lost, IndexedDB has it. If it returns after a
   * sign-out, the next opening removes it, together with the other keys of this section.
   */
  guestSecret: define('localStorage', 'room', (address: string) => `tabraft/guest/${address}`),
  /** The checksum of the secret in `guestSecret`. If lost, a sign-out in a tab of 2.0.0 erases only that copy. */
  guestCopied: define('localStorage', 'room', (address: string) => `tabraft/guest-copied/${address}`),
  /**
   * The address of the last room that the browser opened as a guest of this app. If lost, IndexedDB tells whether the
   * browser is a guest.
   */
  lastGuestRoom: define('localStorage', 'room', (app: string) => `tabraft/guest-of/${app}`),
  /** The app to which a guest's secret belongs. If lost, signing out of any app erases the secret. */
  guestApp: define('localStorage', 'room', (address: string) => `tabraft/guest-app/${address}`),
  /** Like `seenHistories`, for the rooms that have served a guest. */
  guestHistories: define('localStorage', 'room', (address: string) => `tabraft/guest-histories/${address}`),
  /** The guest's last `Sighting`. If lost or old, the guest may not reveal a fork to the next room that serves it. */
  guestSighting: define('localStorage', 'room', (address: string) => `tabraft/guest-sighting/${address}`),
  /** An invitation's cached views. If lost, views are empty until a member responds. Old views are shown as stale until then. */
  guestCache: define('localStorage', 'room', (invitation: string) => `tabraft/guest-cache/${invitation}`),
  /** The invitations with a cache, most recently used first. If lost, their caches are no longer evicted. */
  guestCacheIndex: define('localStorage', 'site', () => 'tabraft/guest-cache'),

  // ── The devtools ──────────────────────────────────────────────────────────────────────────────

  /** The section that the open panel shows. If lost, a reload closes the panel. */
  devtoolsSection: define('sessionStorage', 'tab', () => 'tabraft/devtools'),

  // ── The lab ───────────────────────────────────────────────────────────────────────────────────

  /** The tab's member. If lost, a reload may run another stored member. */
  labMember: define('sessionStorage', 'tab', () => 'tabraft.member'),
  /**
   * The secret of the cluster that the tab's next page creates. If lost, that page waits for other members instead. An
   * old value is ignored once the catalog lists the cluster.
   */
  labNewCluster: define('sessionStorage', 'tab', () => 'tabraft.founds'),
  /** The last known state of each node. If lost, the logs of unreachable nodes are unknown after a reload. */
  labLastSeen: define('sessionStorage', 'tab', () => 'tabraft.seen'),
  /** The user's fault rules. If lost, reloading all tabs removes the faults. */
  labFaults: define('sessionStorage', 'tab', () => 'tabraft.faults'),
  /** The first violation of each invariant. If lost, the tab learns it again from other tabs or the nodes' traces. */
  labViolations: define('sessionStorage', 'tab', () => 'tabraft.violations'),
  /** The running consistency test. If lost, a reload does not report it as interrupted. */
  labRunningTest: define('sessionStorage', 'tab', () => 'tabraft.interrupted-test'),
  /** The results of this tab's consistency tests. If lost, a reload erases them. */
  labTestResults: define('sessionStorage', 'tab', () => 'tabraft.test-results'),
  /**
   * Why a tab could not store the running check's history, which is why this is not in IndexedDB. If lost or seen late,
   * the check omits the calls that threw for that reason. An old value leaves the running check without a verdict.
   */
  labCheckError: define('localStorage', 'site', () => 'tabraft.check-error'),
  /**
   * The keys of a member's writes with unknown outcomes. If lost, a check may blame the algorithm for such a write. An old
   * value does the same for the keys that it lacks.
   */
  labOpenWrites: define('localStorage', 'member', ofMember('open-writes')),
  /**
   * Covers the keys that a member's page has written since it was last idle. Its next page adds them to `labOpenWrites`.
   * If lost, a check may blame the algorithm for a write of a killed page. An old value does the same for the keys that it
   * lacks, and a check that uses one of its extra keys may have no verdict.
   */
  labBusyWrites: define('localStorage', 'member', ofMember('busy-writes')),
  /** A component's inputs. If lost, a reload resets them. */
  labInputs: define('sessionStorage', 'tab', (component: string) => `tabraft.typed.${component}`),
  /** The hash of a module while the page runs it. If lost, a module that hangs does so again after a reload. */
  labModuleRunning: define('sessionStorage', 'tab', () => 'tabraft.module-running'),
  /**
   * The chosen theme. `public/theme.js` reads it too. If lost, the page follows the system. An old value restores the
   * earlier theme.
   */
  labTheme: define('localStorage', 'site', () => 'tabraft.theme'),
  /** Whether the diagram shows details. If lost, it hides them. An old value restores the earlier choice. */
  labDetails: define('localStorage', 'site', () => 'tabraft.details'),
  /** The lessons that were completed. If lost, they appear as new. With an old value, the latest ones do. */
  labLessons: define('localStorage', 'site', () => 'tabraft.lessons'),
  /**
   * A completed step of the tour, or its verdict. If lost, that step appears unfinished. An old value shows the verdict of
   * an earlier test of the same cluster.
   */
  labTour: define(
    'localStorage',
    'site',
    (clusterId: string, part: string) => `tabraft.tour.${clusterId}.${part}`,
  ),
} as const;
