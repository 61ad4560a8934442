import { scriptOf } from '../shared/base/script-keys.ts';
import type { RegisterEffect, RegisterInput, RegisterResult } from '../core/abd/interface.ts';
import type { Found, Register } from '../core/abd/register.ts';
import type { MemberId, RequestId } from '../core/common/ids.ts';

const MAX_HELD = 6;

interface Watched {
  readonly request: RequestId;
  readonly kind: 'read' | 'write';
  readonly key: string;
  /** `queried` holds the replicas that responded in the query phase, and `stored` those in the store phase. */
  readonly queried: Set<MemberId>;
  readonly stored: Set<MemberId>;
  /** The value being written in the store phase, or null before that phase starts. */
  storing: Found | null;
  outcome: RegisterResult['outcome'] | null;
}

export interface RegisterObserver {
  /** The most recently written registers, oldest first. */
  readonly held: readonly Register[];
  readonly hasMore: boolean;
  readonly operation: Readonly<Watched> | null;
}

/** Tracks a replica's most recently written quorum registers, and the progress of its latest register operation. */
export class RegisterWatch implements RegisterObserver {
  held: Register[] = [];
  hasMore = false;
  operation: Watched | null = null;

  /**
   * Adds stored registers to `held`. It omits those written by tests and those that a lesson has cleared, so that they
   * do not displace the user's registers.
   */
  add(stored: readonly Register[]): this {
    const registers = stored.filter(({ key }) => scriptOf(key) !== 'test');
    this.hasMore ||= registers.length > MAX_HELD;
    for (const register of registers.slice(-MAX_HELD))
      this.held = [...this.held.filter(({ key }) => key !== register.key), register];
    this.held = this.held.filter(({ key, value }) => value !== null || scriptOf(key) === null);
    this.hasMore ||= this.held.length > MAX_HELD;
    this.held = this.held.slice(-MAX_HELD);
    return this;
  }

  onStep(inputs: readonly RegisterInput[], effects: readonly RegisterEffect[]): void {
    for (const input of inputs) this.#onInput(input);
    for (const effect of effects) this.#onEffect(effect);
  }

  #onInput(input: RegisterInput): void {
    if (input.type === 'request' && scriptOf(input.operation.key) !== 'test') {
      const { request, operation } = input;
      const answers = { queried: new Set<MemberId>(), stored: new Set<MemberId>() };
      this.operation = {
        request,
        kind: operation.kind,
        key: operation.key,
        ...answers,
        storing: null,
        outcome: null,
      };
    }
    const { operation } = this;
    if (input.type !== 'message' || operation?.outcome !== null) return;
    const { message } = input;
    if (!('operation' in message) || message.operation !== operation.request) return;
    if (message.type === 'registerStoreResponse') operation.stored.add(message.from);
    if (message.type === 'registerQueryResponse' && operation.storing === null)
      operation.queried.add(message.from);
  }

  #onEffect(effect: RegisterEffect): void {
    const { operation } = this;
    if (effect.type === 'persist') this.add(effect.registers);
    if (effect.type === 'reply' && effect.request === operation?.request)
      operation.outcome = effect.result.outcome;
    if (effect.type !== 'send' || effect.message.type !== 'registerStore') return;
    if (effect.message.operation === operation?.request) operation.storing = effect.message.register;
  }
}
