import { ControlSender } from './control-sender.ts';
import { FIRST_READS, OWN_READS, parseControl, READS, type Readable } from './messages.ts';
import { PartJoiner } from './parts.ts';
import type { Path } from './path.ts';
import type { RemoteContext } from './remote-context.ts';

/** The control messages between this page and another one, over whichever path is in use. */
export class ControlChannel {
  /** Null: the page has not greeted yet. */
  memberId: string | null = null;
  readonly #sender: ControlSender;
  /** The path over which the other page greeted last. */
  #greeted: Path | null = null;

  constructor(
    private readonly page: string,
    private readonly context: RemoteContext,
  ) {
    this.#sender = new ControlSender((reason) => context.onRefused('size', reason));
  }

  reads(type: Readable): boolean {
    return this.#sender.reads(type);
  }

  send(path: Path, message: object): boolean {
    return this.#sender.send(path, JSON.stringify(message));
  }

  /** Sends the first message over a new path. */
  greet(path: Path): void {
    this.#sender.onOpen();
    this.send(path, { type: 'hello', memberId: this.context.memberId, reads: READS, node: OWN_READS });
  }

  /**
   * Returns the function that takes the messages of a path. A page repeats its state after each greeting. Older state must
   * not follow that, so a replaced path is heard only until the page has greeted over the next one.
   */
  listenerOf(path: Path, isReplaced: () => boolean): (text: string) => void {
    const { page, context } = this;
    const joiner = new PartJoiner();
    const refuse = (): void => context.onRefused('control', `a control message of ${page} does not parse`);
    const onText = (text: string): void => {
      if (isReplaced() && this.#greeted !== path) return;
      const parsed = parseControl(text);
      if (parsed === null) {
        refuse();
      } else if (parsed.kind === 'other') {
        context.onOther(page, parsed.message, path.link);
      } else if (parsed.message.type === 'part') {
        const whole = joiner.add(parsed.message);
        if (whole === 'too-long') refuse();
        else if (whole !== null) onText(whole.text);
      } else {
        const { message } = parsed;
        if (message.type === 'hello') {
          this.memberId = message.memberId;
          this.#greeted = path;
          context.host.setReads(path.link, message.node ?? FIRST_READS);
          this.#sender.onGreeted(path, message.reads ?? []);
        }
        context.onControl(page, message);
      }
    };
    return onText;
  }
}
