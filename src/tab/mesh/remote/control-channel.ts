import type { Capabilities } from '../../../node/contract/contract.ts';
import { ControlSender } from '../messages/control-sender.ts';
import { EarlyMessages } from '../messages/early-messages.ts';
import { LossyQueue } from '../messages/lossy-queue.ts';
import { greetingOf, isLossy, laneOf, parseControl } from '../messages/messages.ts';
import { PacedQueue } from '../messages/paced-queue.ts';
import { PartJoiner } from '../messages/parts.ts';
import type { Path } from '../../net/path.ts';
import type { RemoteContext } from './remote-context.ts';

/** The most messages buffered from a new path while the old one drains. Any more are dropped. */
const MAX_HELD = 1000;

/**
 * Sends and receives the control messages for one other page. To preserve their order when the path changes, messages
 * that arrive on the new path are held until the old path has delivered its last message or closed.
 */
export class ControlChannel {
  /** The member that the other page runs, or null until its greeting arrives. */
  memberId: string | null = null;
  /** True once the other page has been refused for its release. Its messages are then ignored. */
  isTooOld = false;
  readonly early: EarlyMessages;
  /** The capabilities of the remote page's node. */
  #capabilities: Capabilities | null = null;
  readonly #sender: ControlSender;
  /** The path whose messages are being delivered. If null, the next path to carry a message is chosen. */
  #heard: Path | null = null;
  readonly #held: (readonly [Path, string])[] = [];
  #joiner = new PartJoiner();
  /** The path over which this page sends. */
  #current: Path | null = null;
  /** The path that `#current` has replaced. The nodes may use it until it closes. */
  #former: Path | null = null;
  /** The last path whose incoming messages have ended. */
  #ended: Path | null = null;
  /** The queue of lossy messages for the current path. */
  #lossy: LossyQueue | null = null;
  readonly #queues = new WeakMap<Path, PacedQueue>();

  constructor(
    private readonly page: string,
    private readonly context: RemoteContext,
    private readonly onTooOld: () => void,
  ) {
    this.early = new EarlyMessages(context.web.clock);
    this.#sender = new ControlSender((reason) => context.onRejected('size', reason));
    context.web.clock.watchCounters?.(() =>
      this.#current?.isOpen === true
        ? { ...this.#lossy?.counters, ...this.#queueOf(this.#current).counters }
        : null,
    );
  }

  send(path: Path, message: object): boolean {
    const text = JSON.stringify(message);
    if (isLossy(message)) {
      this.#lossy?.add(text);
      return true;
    }
    const outgoing = { text, lane: laneOf(message) };
    const queue = this.#queueOf(path);
    const isPaced = this.memberId !== null && path.kind !== 'local' && !queue.mayBypass(outgoing);
    return isPaced ? this.#sender.enqueue(path, queue, outgoing) : this.#sender.send(path, text);
  }

  /** Switches to `path`: sends `moved` on `former`, sends the greeting on `path`, and transfers unsent messages. */
  greet(path: Path, former: Path | null): void {
    const unsent = former === null ? [] : this.#queueOf(former).takeWaiting();
    this.#current = path;
    this.#former = former;
    if (former !== null) this.send(former, { type: 'moved' });
    const lossy = new LossyQueue(this.context.web, (lines) => {
      if (lossy === this.#lossy) this.#sender.send(path, lines);
    });
    // Move unsent lossy messages to the new path. The queue sends in a later task, so they follow the greeting.
    if (former !== null) for (const text of this.#lossy?.takeWaiting() ?? []) lossy.add(text);
    this.#lossy = lossy;
    this.send(path, { ...this.hello, ...(former !== null && { follows: true }) });
    for (const message of unsent) this.#queueOf(path).add(message);
    // Give the node the known capabilities now, because the peer's new greeting may be held until the old path drains.
    if (this.#capabilities !== null) this.context.host.setCapabilities(path.link, this.#capabilities);
  }

  get hello(): object {
    const { memberId, host } = this.context;
    return greetingOf(memberId, host.canQuiesce === true);
  }

  /** Treats the other page as one that has never greeted, and ignores its further messages. */
  refuse(): void {
    if (this.isTooOld) return;
    this.isTooOld = true;
    this.memberId = null;
    this.onTooOld();
  }

  /**
   * Handles a greeting that the peer sent before its end of the path was open. Only the node's capabilities are used.
   */
  onPreview(link: string, text: string): void {
    const parsed = parseControl(text);
    if (parsed?.kind === 'own' && parsed.message.type === 'hello')
      this.context.host.setCapabilities(link, parsed.message.node);
  }

  onText(path: Path, text: string): void {
    if (path === (this.#heard ??= path)) for (const line of text.split('\n')) this.#deliver(path, line);
    else if (this.#held.length < MAX_HELD) this.#held.push([path, text]);
  }

  /** Handles the end of a path's incoming messages, and delivers the messages that were held from other paths. */
  onEnd(path: Path): void {
    if (path === this.#heard) {
      this.#ended = path;
      this.#heard = null;
      this.#joiner = new PartJoiner();
    }
    for (const [other, text] of this.#held.splice(0)) if (other !== path) this.onText(other, text);
  }

  #queueOf(path: Path): PacedQueue {
    let queue = this.#queues.get(path);
    if (queue === undefined) {
      queue = new PacedQueue(this.context.web.clock, (lines) => sendOrClose(path, lines));
      this.#queues.set(path, queue);
    }
    return queue;
  }

  #deliver(path: Path, text: string): void {
    const { page, context } = this;
    if (this.isTooOld) return;
    const parsed = parseControl(text);
    if (parsed === null) {
      this.#reject();
      return;
    }
    if (parsed.kind === 'too-old') {
      this.refuse();
      return;
    }
    if (parsed.kind === 'other') {
      context.onOther(page, parsed.message, path.link);
      return;
    }
    const { message } = parsed;
    if (message.type === 'moved') {
      this.onEnd(path);
    } else if (message.type === 'echo') {
      this.#lossy?.onEcho();
    } else if (message.type === 'ack-request') {
      const ack = { type: 'ack', at: Math.round(context.web.clock.now()) };
      // Don't acknowledge on a replaced path: nothing may follow `moved`, and the peer is about to switch paths too.
      if (path === this.#current) sendOrClose(path, JSON.stringify(ack));
    } else if (message.type === 'ack') {
      this.#queueOf(path).onAck(message.at);
    } else if (message.type === 'part') {
      const whole = this.#joiner.add(message);
      if (whole === 'too-long') this.#reject();
      else for (const line of whole?.text.split('\n') ?? []) this.#deliver(path, line);
    } else {
      if (message.type === 'hello') {
        this.memberId = message.memberId;
        this.#capabilities = message.node;
        context.host.setCapabilities(path.link, this.#capabilities);
        const former = this.#former;
        if (former !== path && former !== this.#ended && former?.isOpen === true) {
          // This greeting has overtaken the one on the former path, whose messages come first.
          context.host.setCapabilities(former.link, message.node);
          if (message.follows === true) this.#heard = former;
        }
        this.#queueOf(path).start();
        for (const early of this.early.take()) this.#lossy?.add(early);
      }
      context.onControl(page, message);
    }
  }

  #reject(): void {
    this.context.onRejected('control', `a control message of ${this.page} does not parse`);
  }
}

/**
 * Closes the path if sending fails. A lost part would corrupt its message, and a lost ack would block the sender
 * forever.
 */
function sendOrClose(path: Path, text: string): void {
  if (!path.sendControl(text)) path.close();
}
