import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import type { Subject } from '../../instruments/trace/story/telling.ts';
import type { StatesExcerpt } from '../node/contract.ts';
import type { Tabraft } from './api.ts';
import type { Classroom } from './classroom.ts';
import type { ClusterPort } from '../../harness/cluster/cluster-port.ts';
import type { OpenPairing } from './pairing.ts';
import type { Steer } from './simulation.ts';
import type { FollowCall, LessonAct, PageView } from './view.ts';

/** The UI's interface to the cluster. Only the controller communicates with the worker. */
export interface PageController {
  readonly view: PageView;
  /** Calls `listener` when `view` changes, at most ten times a second. Returns an unsubscribe function. */
  subscribe(listener: () => void): () => void;
  readonly api: Tabraft;
  /**
   * The first `limit` keys of this tab's node that contain `filter`, each with at most `valueLength` characters of
   * its value. `isOfModule` reads the storage of the user's module instead. Rejects if the node does not answer.
   */
  excerpt(filter: string, limit: number, valueLength: number, isOfModule?: boolean): Promise<StatesExcerpt>;
  /**
   * Reads the events of all nodes that an operation's story needs, in causal order and on this device's clock. Rejects
   * at a deadline. Absent for simulated nodes, whose events are all in the view.
   */
  readonly storyEvents?: (subject: Subject) => Promise<readonly TraceEvent[]>;
  /** Connects this tab to another device without a signaling server. Rejects if the tab runs no node. */
  readonly pairing: OpenPairing;
  /** The link by which this page was opened, if it carries another device's code. */
  readonly carriedLink: string | null;
  /**
   * Opens this cluster in another tab of this browser. It has the secret only if the browser has not stored that yet.
   * Absent for simulated nodes.
   */
  readonly tabLink?: string;
  /** Lets others follow this page. Calls `onChange` when a follower joins, leaves or answers. */
  openClass(onChange: () => void): Promise<Classroom>;
  /** Calls `window.tabraft` in a member's tab. Absent for simulated nodes. */
  readonly callMember?: ClusterPort['call'];
  /** Reloads this tab and every other tab whose data survives a reload. Absent for simulated nodes. */
  reloadAll?(): void;
  /** Moves this tab and all connected ones to a new, empty cluster. Absent for simulated nodes. */
  startOver?(): void;
  /** Leaves this cluster, and creates another one. */
  newCluster(): Promise<void>;
  /** Requests persistent storage from the browser. The view shows the result. */
  keepData(): Promise<void>;
  /** Dismisses the notice that the browser discarded this tab. */
  dismissDiscarded(): void;
  /** Performs the user's action in a lesson. The view shows the result. */
  lesson(act: LessonAct): void;
  /** Shows a call from the page's client in the diagram. Omitted if the cluster records all calls itself. */
  readonly follow?: FollowCall;
  /**
   * Sets whether the page displays heartbeats or their counts. If it does not, an idle cluster's heartbeats are
   * reported up to 750 ms late. Absent if reports are never delayed.
   */
  showHeartbeats?(isShown: boolean): void;
  /** Controls the simulation. Absent for real tabs. */
  steer?(steer: Steer): void;
}
