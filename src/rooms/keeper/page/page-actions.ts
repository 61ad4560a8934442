import type { Diagnosis } from '../../library/index.ts';
import type { CallRequest, MemberSeam } from '../../library/keep.ts';

// The part of `tabraft keep` that watches a room's *actions* from inside the app's page. Actions are functions of the
// app, which one tab, the *executor*, runs for all tabs. They reach the room through its *seam*, an internal interface.

/** Whether the room has ever had an executor of actions. `unknown`: the page has not found out yet. */
export type RoomActions = 'unknown' | 'none' | 'some';

export interface ActionsFindings {
  readonly roomActions: RoomActions;
  /** How many requests have come from clients with a higher version of the actions than this page's. */
  readonly newerRequests: number;
}

export interface ActionsAgentOptions {
  /** The name of the symbol under which a room has its seam. */
  readonly seam: string;
  /** The key that holds the highest version of the actions. The room's first executor creates it. */
  readonly versionKey: string;
  /** The topic of the requests that callers send to the executor. */
  readonly requestTopic: string;
}

export interface ActionsAgent {
  /**
   * Delays all commits of this page's actions until `release`. A page that tries a new deploy must not become the
   * executor or raise the actions' version before it has shown that it works. A higher version would disable the old
   * page for good. Another member that loads the deploy can still raise it.
   */
  hold(room: object): void;
  release(): void;
  /** Counts and reports the requests of newer clients. Call it before the app calls `withActions`. */
  watchCallers(room: object, onNewer: () => void): void;
  /**
   * Checks whether the room has ever had actions, in which case this page must provide them too. Called on each poll of
   * an open room, even if the app has not called `withActions`. Returns the previous result if the room cannot be read.
   */
  find(room: object, diagnosis: Diagnosis): Promise<ActionsFindings>;
}

declare global {
  var tabraftActions: ActionsAgent;
}

/**
 * Runs in each frame before the app's scripts. Playwright sends its source text, so it can use nothing from outside. It
 * uses only parts of the seam that release 1.0.0 has too, because the app may be built with that.
 */
export function installActionsAgent(
  { seam: name, versionKey, requestTopic }: ActionsAgentOptions,
  scope = globalThis,
): void {
  let known: RoomActions = 'unknown';
  let ownVersion = Infinity;
  let newerRequests = 0;
  let release: (() => void) | null = null;
  const released = new Promise<void>((resolve) => (release = resolve));

  scope.tabraftActions = {
    hold(room) {
      const seam = Reflect.get(room, Symbol.for(name)) as MemberSeam;
      const commit = seam.commit.bind(seam);
      seam.commit = (...args) => released.then(() => commit(...args));
    },
    release() {
      release?.();
    },
    watchCallers(room, onNewer) {
      const seam = Reflect.get(room, Symbol.for(name)) as MemberSeam;
      const listen = seam.listen.bind(seam);
      seam.listen = (topic, listener) =>
        listen(topic, (body, page) => {
          listener(body, page);
          if (topic !== requestTopic || (body as CallRequest).version <= ownVersion) return;
          newerRequests += 1;
          onNewer();
        });
    },
    async find(room, { phase, actions }) {
      ownVersion = actions?.version ?? Infinity;
      // `highestVersion` is the value of `versionKey`. Only a page with actions reports it.
      if (typeof actions?.highestVersion === 'number') known = 'some';
      // Skip the read if actions were already found, or if the room is not ready, because the first read needs a
      // quorum. `none` is rechecked on each poll, because a member may add actions.
      if (known === 'some' || phase !== 'ready') return { roomActions: known, newerRequests };
      const seam = Reflect.get(room, Symbol.for(name)) as MemberSeam;
      // After the first read, this tab's replica is recent enough.
      const consistency = known === 'unknown' ? 'linearizable' : 'local';
      const items = await seam.read([versionKey], { consistency, timeoutMs: 2000 }).catch(() => null);
      if (items !== null) known = items.length > 0 ? 'some' : 'none';
      return { roomActions: known, newerRequests };
    },
  };
}
