import type { Message } from '../../../../src/core/message.ts';
import { LinkTable } from '../../../../src/node/network/links.ts';
import { patch } from '../tabs/patch.ts';
import type { IdleRoom } from './room.ts';
import { memberName } from '../../../../src/sim/common/member-name.ts';

type Stage = 'preparation' | 'first round' | 'later round';

/** Sees what the nodes send and store, and can hold their messages back. */
export class NodeTap {
  /** How many messages the ping rounds have sent so far. */
  rounds = 0;
  /** When a ping round last sent a message. */
  roundAt = -Infinity;
  /** The latest activity outside the ping rounds: a message or a disk write. */
  lastWork = { what: '', at: 0 };
  /** When a guest last dialled a member, which then reads its invitation. */
  dialledAt = -Infinity;
  #stage: Stage = 'preparation';
  #nonce = 0;
  #awaited: { readonly stage: Stage; readonly resolve: () => void } | null = null;
  readonly #holds = new Map<(message: Message) => boolean, (() => void)[]>();

  constructor(private readonly room: IdleRoom) {
    room.network.taps.onTransition = (transition) => {
      if (transition === 'admission') this.dialledAt = room.now;
    };
    room.onReplica = ({ driver: { disk }, raft }) => {
      const write = disk.write.bind(disk);
      disk.write = (...given) => {
        this.lastWork = { what: `${memberName(raft)} writes`, at: room.now };
        write(...given);
      };
    };
  }

  /** Returns the function that removes the tap. */
  readonly attach = patch(LinkTable.prototype, 'send', (send) => (message, stamp) => {
    this.#see(message);
    const held = [...this.#holds].find(([isHeld]) => isHeld(message))?.[1];
    return held === undefined ? send(message, stamp) : held.push(() => send(message, stamp)) > 0;
  });

  /** Resolves when the leader next sends the pings of this stage, or after `limitMs`. */
  next(stage: Stage, limitMs: number): Promise<boolean> {
    const seen = new Promise<boolean>((resolve) => (this.#awaited = { stage, resolve: () => resolve(true) }));
    return Promise.race([seen, this.room.sleep(limitMs).then(() => false)]);
  }

  /** Holds the matching messages. Returns a function that releases them in order. */
  hold(isHeld: (message: Message) => boolean): () => void {
    const held: (() => void)[] = [];
    this.#holds.set(isHeld, held);
    return () => {
      this.#holds.delete(isHeld);
      for (const send of held) send();
    };
  }

  #see(message: Message): void {
    if ((message.type !== 'ping' && message.type !== 'pong') || message.rest === undefined) {
      this.lastWork = { what: `${message.from} sends ${message.type}`, at: this.room.now };
      return;
    }
    this.rounds += 1;
    this.roundAt = this.room.now;
    if (message.type === 'pong' || message.nonce === this.#nonce) return;
    this.#nonce = message.nonce;
    if (message.rest.index === 0) this.#stage = 'preparation';
    else this.#stage = this.#stage === 'preparation' ? 'first round' : 'later round';
    this.room.referee.note(this.#stage);
    if (this.#awaited?.stage === this.#stage) this.#awaited.resolve();
  }
}
