type Store = 'localStorage' | 'sessionStorage';

/**
 * How long a key stays at most. `tab`: until the tab closes. `member`: until that member's replica is deleted. `room`:
 * until the browser deletes the room, or its guest signs out. `site`: until the user clears the site's data.
 */
type Lifetime = 'tab' | 'member' | 'room' | 'site';

/** Only `STORAGE_KEYS` creates these types, so the compiler rejects an undeclared key, or one of the other store. */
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

/** Deleting a room removes all keys, databases and locks with this prefix. */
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
   * The secrets of the joined rooms whose catalog entries are being written. If lost, a page that unloads during that
   * write leaves its room unlisted until the link is opened again.
   */
  pendingRooms: define('localStorage', 'room', (app: string) => `tabraft/pending/${app}`),
  /** The member that the tab's nth opening of a room runs. If lost, a reload may run another stored member. */
  tabMember: define(
    'sessionStorage',
    'tab',
    (clusterId: string, nth: number) => `${roomPrefix(clusterId)}${nth}`,
  ),
  /** The log index up to which the tab has shown data. If lost, local reads after a reload may return older data. */
  shownIndex: define('sessionStorage', 'tab', (tabMember: string) => `${tabMember}/shown`),
  /**
   * The member that was leader last or, in an app, a member whose tab stayed open after that leader's closed. A new tab
   * prefers it, because it may be the only voter. If lost, a new tab may start more slowly, with an older replica.
   */
  preferredMember: define('localStorage', 'room', ofRoom('leader')),

  // ── Members ───────────────────────────────────────────────────────────────────────────────────

  /** `self.id`. If lost, it is read from IndexedDB, and a reloaded tab forgets its taken link. */
  selfId: define('localStorage', 'room', ofRoom('self')),
  /** The shared clock's offset from the device's date. If lost, a tab that is alone falls back to that date. */
  clockOffset: define('localStorage', 'room', ofRoom('clock')),
  /** A recent backward step of the device's date. If lost, correcting the date advances the shared clock by that step. */
  clockStepBack: define('localStorage', 'room', ofRoom('step-back')),
  /** The cluster time up to which timers have started. If lost, a timer that blocked its page may block one more. */
  timersBegun: define('localStorage', 'room', ofRoom('timers')),
  /** The voters that remained when a member left. If lost, an outage may name that member as missing. */
  lastVoters: define('localStorage', 'room', ofRoom('last-voters')),
  /** The member's page and lease. If lost, the locks of a crashed tab stay held until the lease expires. */
  lease: define('localStorage', 'member', ofMember('lease')),
  /**
   * The member's last applied write. If lost, a copy of this browser profile can silently overwrite the writes from a
   * closed tab's last half second.
   */
  seenWrite: define('localStorage', 'member', ofMember('seen')),
  /** Written and removed at once, to test whether `localStorage` has space. Nothing reads it. */
  probe: define('localStorage', 'site', () => 'tabraft/probe'),
  /** `stored` or `lost`: the browser has had the room's data. If lost, an eviction of that data causes no warning. */
  roomCopyFlag: define('localStorage', 'room', ofRoom('copy')),
  /**
   * Like `roomCopyFlag`, for an app's last room. If lost, an eviction that includes the room list causes no warning.
   */
  appCopyFlag: define('localStorage', 'room', (app: string) => `tabraft/copy/${app}`),

  // ── Successors and forks (`Lineage`) ──────────────────────────────────────────────────────────

  /** The secret of the room's successor. If lost, the tab learns it again while that room is open. */
  successor: define('localStorage', 'room', ofRoom('successor')),
  /** The secret of a fork's other side. If lost, the tab learns it again while that side is open. */
  otherSide: define('localStorage', 'room', ofRoom('outdated')),
  /** The replica from which a related room started. If lost, the status cannot tell whether it was an older one. */
  base: define(
    'localStorage',
    'room',
    (clusterId: string, secret: string) => `${roomPrefix(clusterId)}base/${secret}`,
  ),
  /** The room from which this browser has moved here. If lost, a local read may return an empty replica. */
  predecessor: define('localStorage', 'room', ofRoom('predecessor')),
  /** The rooms from which tabs have recently moved here. If lost, only the ancestors in the room's data are visited. */
  predecessors: define('localStorage', 'room', ofRoom('predecessors')),
  /** The expiry of a fork's report. If lost, the report ends until the other side is seen again. */
  forkedUntil: define('localStorage', 'room', ofRoom('forked')),
  /** The last change to a fork's report. If lost, the fork's kind is `unknown`, or a dismissed report returns. */
  forkRecord: define('localStorage', 'room', ofRoom('fork-record')),
  /** A fork with this closed member has been reported. If lost, it is reported again. */
  reportedMember: define('localStorage', 'room', ofMember('reported')),
  /** The last write of an ancestor's member when it was compared with this room. If lost, it is compared again. */
  comparedMember: define('localStorage', 'room', ofMember('compared')),
  /** The latest revocations that the browser has seen. If lost, a restore or a recovery without a rollback undoes them. */
  revocations: define('localStorage', 'room', ofRoom('revocations')),
  /** The last room that could not be joined, by reason. If lost, the status advises that attempt again. */
  failedJoin: define(
    'localStorage',
    'room',
    (clusterId: string, reason: string) => roomPrefix(clusterId) + reason,
  ),

  // ── Outdated pages ────────────────────────────────────────────────────────────────────────────

  /** The highest version that the tab has seen. If lost, the status advises another reload. */
  seenVersion: define('sessionStorage', 'tab', ofVersion),
  /** The version for which the user was asked to close all tabs. If lost, the status asks again. */
  closedForVersion: define('localStorage', 'site', ofVersion),

  // ── Guests ────────────────────────────────────────────────────────────────────────────────────

  /** The secret behind a guest's `self.id`. If lost, the browser becomes a new guest. */
  guestSecret: define('localStorage', 'room', (address: string) => `tabraft/guest/${address}`),
  /** The address of the app's room that the browser last opened as a guest. If lost, creating a room causes no warning. */
  lastGuestRoom: define('localStorage', 'room', (app: string) => `tabraft/guest-of/${app}`),
  /** An invitation's cached views. If lost, views are empty until a member responds. */
  guestCache: define('localStorage', 'room', (invitation: string) => `tabraft/guest-cache/${invitation}`),
  /** The invitations with a cache, most recently used first. If lost, their caches are no longer evicted. */
  guestCacheIndex: define('localStorage', 'site', () => 'tabraft/guest-cache'),

  // ── The lab ───────────────────────────────────────────────────────────────────────────────────

  /** The tab's member. If lost, a reload may run another stored member. */
  labMember: define('sessionStorage', 'tab', () => 'tabraft.member'),
  /** The secret of the cluster that the tab's next page creates. If lost, that page waits for other members instead. */
  labNewCluster: define('sessionStorage', 'tab', () => 'tabraft.founds'),
  /** The last known state of each node. If lost, the logs of unreachable nodes are unknown after a reload. */
  labLastSeen: define('sessionStorage', 'tab', () => 'tabraft.seen'),
  /** The user's fault rules. If lost, a reload of all tabs heals them. */
  labFaults: define('sessionStorage', 'tab', () => 'tabraft.faults'),
  /** The running consistency test. If lost, a reload does not report it as interrupted. */
  labRunningTest: define('sessionStorage', 'tab', () => 'tabraft.interrupted-test'),
  /** A component's inputs. If lost, a reload resets them. */
  labInputs: define('sessionStorage', 'tab', (component: string) => `tabraft.typed.${component}`),
  /** The chosen theme. `public/theme.js` reads it too. If lost, the page follows the system. */
  labTheme: define('localStorage', 'site', () => 'tabraft.theme'),
  /** Whether the diagram shows details. If lost, it hides them. */
  labDetails: define('localStorage', 'site', () => 'tabraft.details'),
  /** The lessons that were opened. If lost, they appear as new. */
  labLessons: define('localStorage', 'site', () => 'tabraft.lessons'),
  /** A finished step of the tour, or its verdict. If lost, that step appears as open. */
  labTour: define(
    'localStorage',
    'site',
    (clusterId: string, part: string) => `tabraft.tour.${clusterId}.${part}`,
  ),
} as const;
