import type { Cluster, Diagnosis } from '../../library/index.ts';
import type { KeeperHook, RoomOpening } from '../../library/keep.ts';
import type { ActionsFindings } from './page-actions.ts';

// The *agent* is the script that `tabraft keep` injects into an app's page. It sets a hook that the library calls for
// each `openCluster`. The hook opens the wanted room as a *keeper*: a member that stays open and takes the votes. The
// command then reaches the room through the global `tabraftKeeper`.

export interface AgentOptions {
  /** The name of the hook's symbol. */
  readonly hook: string;
  readonly origin: string;
  readonly secret: string;
  /**
   * `keep`: the page serves the room. `trial`: it tries a new deploy alongside the serving page. `restore`: the app's
   * call of `openCluster` stays pending, and the command uses its options to restore, list or delete rooms. `leave`:
   * the app's calls also stay pending, and the agent opens the room once, so that the app cannot add replicas.
   */
  readonly purpose: 'keep' | 'trial' | 'restore' | 'leave';
}

export interface OpenRoom extends ActionsFindings {
  readonly kind: 'open';
  readonly diagnosis: Diagnosis;
  /** Present if another opening of the room is pending or has failed. Its replica does not show in `diagnosis`. */
  readonly hasUnfinishedOpening?: true;
}

/** The page's progress in opening its room. `opening`: the app has requested it. */
export type PageState =
  | { readonly kind: 'no-room' | 'other-room' | 'opening' }
  | { readonly kind: 'failed'; readonly reason: string }
  | OpenRoom;

export interface KeeperAgent {
  /**
   * Sets the state `failed`, and returns the error to throw at the app. The page must not join as an ordinary member
   * instead, which might take a vote and then close.
   */
  refuse(reason: string): Error;
  /** Returns the page's state once it has changed since the last poll, or after `waitMs`. */
  poll(waitMs: number): Promise<PageState>;
  /** Throws if the page has not opened the room, or has closed it. */
  room(): Pick<Cluster, 'invitation' | 'export' | 'leave' | 'close' | 'rollbacks'>;
  /** The app's call for the room, which stays pending with the purpose `restore` or `leave`. Throws if there is none. */
  pendingOpening(): RoomOpening<unknown>;
}

declare global {
  var tabraftKeeper: KeeperAgent;
}

/**
 * Runs in each frame before the app's scripts. Playwright sends its source text, so it uses nothing from outside. Its
 * inner functions are methods, because a compiler may wrap other named functions in a helper.
 */
// oxlint-disable-next-line max-lines-per-function -- it cannot call functions outside itself
export function installAgent({ hook, origin, secret, purpose }: AgentOptions, scope = globalThis): void {
  let pageState: PageState = { kind: 'no-room' };
  let rooms: Pick<
    Cluster,
    'invitation' | 'status' | 'diagnose' | 'export' | 'leave' | 'close' | 'rollbacks'
  >[] = [];
  let pendingOpening: RoomOpening<unknown> | null = null;
  let unfinishedOpenings = 0;
  let hasChanged = false;
  let wake: (() => void) | null = null;

  const page = {
    onChange(): void {
      hasChanged = true;
      wake?.();
    },
    set(next: PageState): void {
      pageState = next;
      page.onChange();
    },
    /** The first opening of the room that is not closed. An app may open its room twice, and close either. */
    current(): (typeof rooms)[number] | undefined {
      rooms = rooms.filter(({ status }) => status.phase !== 'closed');
      return rooms[0];
    },
  };

  const keeperHook: KeeperHook = {
    /**
     * Carries out one `openCluster` or `createCluster` of the app, and returns the room that the app gets. The wanted
     * room is the one with `secret`. `asAsked` opens a room as if there were no hook.
     */
    async open(opening) {
      if (scope.location.origin !== origin)
        throw agent.refuse(`The link redirects to another site. Use the final URL: ${scope.location.origin}`);
      // The app may open other rooms. They get no keeper, and are reported only while the wanted room is missing.
      if (opening.secret !== secret) {
        if (pageState.kind === 'no-room') page.set({ kind: 'other-room' });
        return opening.asAsked();
      }
      // The command polls only the main frame, so it could not watch a room in an iframe.
      if (scope.top !== scope.self) throw agent.refuse('A keeper does not open its room in a frame.');
      const forever = new Promise<never>(() => undefined);
      if (purpose === 'leave' && pendingOpening !== null) return forever;
      page.set({ kind: 'opening' });
      pendingOpening = opening as RoomOpening<unknown>;
      if (purpose === 'restore') return forever;
      try {
        unfinishedOpenings += 1;
        const room = await opening.asKeeper();
        unfinishedOpenings -= 1;
        rooms.push(room);
        // Actions are functions of the app that one tab runs for all. Those of a new deploy must not commit before its
        // page has shown that it works.
        if (purpose === 'trial') scope.tabraftActions.hold(room);
        scope.tabraftActions.watchCallers(room, () => page.onChange());
        room.addEventListener('change', () => page.onChange());
        // `poll` ignores this state while the room is open, and reports it once the app has closed the room.
        page.set({ kind: 'no-room' });
        return purpose === 'leave' ? await forever : room;
      } catch (error) {
        throw agent.refuse((error as Error).message);
      }
    },
  };
  Reflect.set(scope, Symbol.for(hook), keeperHook);

  const agent: KeeperAgent = {
    refuse(reason) {
      page.set({ kind: 'failed', reason });
      return new Error(reason);
    },
    async poll(waitMs) {
      if (!hasChanged)
        await new Promise<void>((resolve) => {
          wake = resolve;
          setTimeout(resolve, waitMs);
        });
      hasChanged = false;
      if (!scope.isSecureContext) return { kind: 'failed', reason: 'The page needs HTTPS, or localhost.' };
      const room = page.current();
      if (room === undefined) return pageState;
      const diagnosis = await room.diagnose();
      const findings = await scope.tabraftActions.find(room, diagnosis);
      return {
        kind: 'open',
        diagnosis,
        ...findings,
        ...(unfinishedOpenings > 0 && { hasUnfinishedOpening: true }),
      };
    },
    room() {
      const room = page.current();
      if (room === undefined) throw new Error('The page has closed the room.');
      return room;
    },
    pendingOpening() {
      if (pendingOpening === null) throw new Error('The page has not asked for the room.');
      return pendingOpening;
    },
  };
  scope.tabraftKeeper = agent;
}
