import type { Timeout } from '../../shared/base/deadline.ts';
import { Reader } from '../../core/common/bytes.ts';
import { BatchWriter } from '../transport/batch-writer.ts';
import type { OperationHandlers, OperationResponse, PageRequest } from '../contract/contract.ts';
import { readCall, SEEN_ID, SIDE_ID_OFFSET, writeResponse, writeBug } from '../contract/operation-codec.ts';
import type { Subscriptions } from './subscriptions.ts';

/**
 * The worker's end of the operation port. The node handles all calls of one message in one turn, and responds in
 * one message.
 */
export function serveOperations(
  port: MessagePort,
  handlers: OperationHandlers,
  subscriptions: Pick<Subscriptions, 'post' | 'postSeen' | 'handle' | 'timeoutOf'>,
): void {
  const batch = new BatchWriter((bytes) => port.postMessage(bytes, [bytes.buffer]));
  const respond = (id: number, result: OperationResponse): void => {
    writeResponse(batch.begin(), id, result);
    batch.end();
  };
  subscriptions.post = (event) => {
    batch.flush();
    port.postMessage(event);
  };
  subscriptions.postSeen = ({ index, term }) => {
    const writer = batch.begin();
    for (const value of [SEEN_ID, index, term]) writer.integer(value);
    batch.end();
  };
  port.onmessage = ({ data }: MessageEvent<Uint8Array | PageRequest>) => {
    if ('type' in data) {
      subscriptions.handle(data);
      return;
    }
    const reader = new Reader(data);
    while (!reader.isAtEnd) {
      const id = reader.integer();
      const timeout = subscriptions.timeoutOf(reader.integer(), reader.integer());
      const call = readCall(reader);
      try {
        if (call.method === 'transact') {
          handlers.transact(
            respond,
            id,
            id > SIDE_ID_OFFSET ? { ...call, usesSideSession: true } : call,
            timeout,
          );
        } else {
          const done = respond.bind(null, id);
          // The cast is safe, because the handler is looked up by this call's own method.
          const handle: (onDone: typeof done, call: never, timeout: Timeout) => void = handlers[call.method];
          handle.call(handlers, done, call as never, timeout);
        }
      } catch (error) {
        writeBug(batch.begin(), id, error);
        batch.end();
      }
    }
  };
}
