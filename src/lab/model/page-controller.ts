import type { StatesExcerpt } from '../node/contract.ts';
import type { Tabraft } from './api.ts';
import type { Classroom } from './classroom.ts';
import type { ClusterPort } from './cluster-port.ts';
import type { OpenPairing } from './pairing.ts';
import type { Steer } from './simulation.ts';
import type { FollowCall, LessonAct, PageView } from './view.ts';

/** What components may ask for. Only the controller behind it talks to the worker. */
export interface PageController {
  readonly view: PageView;
  /** Calls back after changes of `view`, at most ten times a second. Returns a function that ends this. */
  subscribe(listener: () => void): () => void;
  readonly api: Tabraft;
  /**
   * The first `limit` keys of this tab's node that contain `filter`, each with at most `valueLength` characters of
   * its value. Rejects if the node does not answer.
   */
  excerpt(filter: string, limit: number, valueLength: number): Promise<StatesExcerpt>;
  /** Connects this tab to another device without a signaling server. Rejects if the tab runs no node. */
  readonly pairing: OpenPairing;
  /** The link by which this page was opened, if it carries another device's code. */
  readonly carriedLink: string | null;
  /** Lets others follow this page. `onChange`: somebody has come, gone or answered. */
  openClass(onChange: () => void): Promise<Classroom>;
  /** Calls `window.tabraft` in the tab of a member. Absent: the nodes are simulated. */
  readonly callMember?: ClusterPort['call'];
  /** Reloads this tab, and all others that would come back with their data. Absent: the nodes are simulated. */
  reloadAll?(): void;
  /** Moves this tab and all connected ones to a new, empty cluster. Absent: the nodes are simulated. */
  startOver?(): void;
  /** Leaves this cluster, and creates another one. */
  newCluster(): Promise<void>;
  /** Asks the browser to keep what this tab has stored. The view shows the answer. */
  keepData(): Promise<void>;
  /** The person has read that the tab was discarded. */
  dismissDiscarded(): void;
  /** Acts for the reader of a lesson. The view shows the result. */
  lesson(act: LessonAct): void;
  /** Shows a call of the page's client in the diagram. Absent: the cluster records all calls itself. */
  readonly follow?: FollowCall;
  /**
   * Says whether the page shows single heartbeats or their counts. Otherwise those of an idle cluster come up to 750 ms
   * late. Absent: they always come on time.
   */
  showHeartbeats?(isShown: boolean): void;
  /** Absent: the nodes are real tabs. */
  steer?(steer: Steer): void;
}
