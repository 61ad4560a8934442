import {
  ClusterError,
  OperationCalls,
  SharedData,
  TEXT,
  type ErrorCode,
  type Shared,
} from '../../tab/index.ts';
import { APP_DEFAULTS } from '../../shared/config/node-config.ts';
import { NodeOperations } from '../../node/operations/node-operations.ts';
import { serveOperations } from '../../node/operations/operation-port.ts';
import type { AssembledParts } from '../common/assembled-parts.ts';
import { createChannel } from '../threads/port.ts';
import { Thread } from '../threads/thread.ts';
import type { VirtualTime } from '../threads/virtual-time.ts';

/** A page for one run of a simulated node. It freezes and ends with the node, and its ports have no delay. */
export class NodePage extends Thread {
  readonly cluster: Shared;
  /** The revision at which the node served the last read. The public API does not expose it. */
  readRevision = 0;

  /** `onTask` is called before each task of the page. */
  constructor(
    time: VirtualTime,
    private readonly parts: AssembledParts,
    onTask: () => void,
  ) {
    const { process, node, subscriptions } = parts;
    // Tasks that were deferred during a freeze still run as separate tasks.
    const whenAwake = (task: () => void): void => {
      if (process.isFrozen) process.run(() => time.after(0, () => whenAwake(task)));
      else if (process.isAlive) {
        onTask();
        task();
      }
    };
    super(time, {
      get awakeMs() {
        return time.now;
      },
      get dateMs() {
        return time.now;
      },
      whenAwake,
    });
    const platform = { clock: this, createChannel: () => createChannel(this, this, () => 0) };
    const { port1, port2 } = platform.createChannel();
    const operations = new NodeOperations({ ...node, clock: process, follow: null });
    const items = operations.items.bind(operations);
    operations.items = (done, ...rest) =>
      items(
        (result) => {
          this.readRevision = node.values.revision;
          done(result);
        },
        ...rest,
      );
    serveOperations(port2, operations, subscriptions);
    const data = new SharedData({
      codec: TEXT,
      config: APP_DEFAULTS,
      platform,
      errorOf: ({ code, outcome, reason }) => new ClusterError(code as ErrorCode, outcome, reason),
    });
    data.setNode(new OperationCalls(port1, this), null);
    this.cluster = data;
  }

  override get isAlive(): boolean {
    return super.isAlive && this.parts.process.isAlive;
  }
}
