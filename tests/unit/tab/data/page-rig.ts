import type { OperationCall, PageRequest, WatchMessage } from '../../../../src/node/contract/contract.ts';
import type { Timeout } from '../../../../src/shared/base/deadline.ts';
import { NODE_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { ClusterError } from '../../../../src/tab/api/cluster-error.ts';
import { TEXT } from '../../../../src/tab/api/codec.ts';
import { SharedData, type DataDeps } from '../../../../src/tab/data/writes/shared-data.ts';
import type { OperationCalls } from '../../../../src/tab/supervisor/operation-calls.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

interface ReceivedCall {
  readonly call: OperationCall;
  readonly timeout: Timeout;
  respond(result: object): void;
}

/** A node that records what its page sends, and responds only when the test says so. */
export class FakeNode {
  readonly calls: ReceivedCall[] = [];
  readonly requests: PageRequest[] = [];
  waitingSince = Infinity;
  readonly port = this as unknown as OperationCalls;

  call(call: OperationCall, timeout: Timeout, onEnd?: () => void): Promise<object> {
    return new Promise((resolve) => {
      const respond = (result: object): void => {
        onEnd?.();
        resolve(result);
      };
      this.calls.push({ call, timeout, respond });
    });
  }

  post(request: PageRequest): void {
    this.requests.push(request);
  }

  /** Responds to the newest call. */
  respond(result: object): void {
    this.calls.at(-1)?.respond(result);
  }
}

/** The page's end of a watch's port. */
class FakePort {
  onmessage: ((event: { data: WatchMessage }) => void) | null = null;
  readonly said: unknown[] = [];

  postMessage(response: unknown): void {
    this.said.push(response);
  }

  close(): void {
    this.said.push('closed');
  }
}

/** Creates the data of a page whose node is the test. */
export function pageRig(deps: Partial<DataDeps<string>> = {}) {
  const time = new ManualClock();
  const clock = Object.assign(time, { deviceNow: () => time.now() });
  const ports: FakePort[] = [];
  const createChannel = (): MessageChannel => {
    ports.push(new FakePort());
    return { port1: ports.at(-1), port2: null } as unknown as MessageChannel;
  };
  const data = new SharedData({
    codec: TEXT,
    config: NODE_DEFAULTS,
    errorOf: ({ code, outcome, reason }) => new ClusterError(code as ClusterError['code'], outcome, reason),
    platform: { clock, createChannel },
    ...deps,
  });
  const node = new FakeNode();
  data.setNode(node.port, null);
  return { clock, ports, data, node };
}

/** Returns a function that tells whether the promise has resolved. */
export function tracked(promise: Promise<unknown>): () => boolean {
  let hasResolved = false;
  void promise.then(() => (hasResolved = true));
  return () => hasResolved;
}
