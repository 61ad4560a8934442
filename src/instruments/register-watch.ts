import { scriptOf } from '../shared/base/script-keys.ts';
import type { RegisterEffect, RegisterInput, RegisterResult } from '../core/abd/interface.ts';
import type { Found, Register } from '../core/abd/register.ts';
import type { MemberId, RequestId } from '../core/common/ids.ts';

const MAX_HELD = 6;

interface Watched {
  readonly request: RequestId;
  readonly kind: 'read' | 'write';
  readonly key: string;
  /** The replicas that have answered in the first phase, and in the second. */
  readonly queried: Set<MemberId>;
  readonly stored: Set<MemberId>;
  /** Null: the second phase has not begun. */
  storing: Found | null;
  outcome: RegisterResult['outcome'] | null;
}

export interface RegisterObserver {
  /** The registers that were written last, the newest last. */
  readonly held: readonly Register[];
  readonly hasMore: boolean;
  readonly operation: Readonly<Watched> | null;
}

/** Follows a replica's newest registers, and the phases of its newest operation. */
export class RegisterWatch implements RegisterObserver {
  held: Register[] = [];
  hasMore = false;
  operation: Watched | null = null;

  /** Adds stored registers, skipping those of tests and finished lessons so that they do not evict the user's. */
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
