import type { PeerTopics } from '../../../../tab/supervisor/topics.ts';
import { REQUEST_TOPIC } from '../../seam/action-protocol.ts';
import type { MessageStream } from '../protocol/message-stream.ts';
import type { TopicDelivery } from '../protocol/messages.ts';

/** The placeholder page id of a guest's only peer, the member that serves it. */
export const MEMBER = 'member';
/** Topic messages are dropped once this much is queued. They all either tolerate loss or are retried. */
const MAX_QUEUED_CHARS = 256 * 1024;

/**
 * Implements `PeerTopics` for a guest, so that it can reuse the members' code for channels, the clock and actions.
 * Every message goes to the member that serves the guest.
 */
export class GuestTopics implements PeerTopics {
  readonly #listeners = new Map<string, (body: never, page: string) => void>();

  constructor(
    private readonly tab: string,
    /** Returns the stream to the serving member, or null if there is none. */
    private readonly streamOf: () => MessageStream | null,
    /** Called after each request to the executor of actions. */
    private readonly onCall?: () => void,
  ) {}

  get page(): string | null {
    return this.streamOf() === null ? null : this.tab;
  }

  get peers(): readonly string[] {
    return this.streamOf() === null ? [] : [MEMBER];
  }

  on(topic: string, listener: (body: never, page: string) => void): void {
    this.#listeners.set(topic, listener);
  }

  send(_page: string, topic: string, body: unknown): void {
    this.broadcast(topic, body);
  }

  deliver(_page: string, topic: string, body: unknown): void {
    this.broadcast(topic, body);
  }

  broadcast(topic: string, body: unknown): void {
    const stream = this.streamOf();
    if (stream !== null && stream.queuedChars < MAX_QUEUED_CHARS) stream.send({ type: topic, body });
    if (topic === REQUEST_TOPIC) this.onCall?.();
  }

  receive({ topic, body }: TopicDelivery): void {
    this.#listeners.get(topic)?.(body as never, MEMBER);
  }
}
