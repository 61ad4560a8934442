import { checkValue } from '../../../../../shared/base/text-checks.ts';
import {
  encodeCall,
  MAX_GUEST_CALLS,
  type CallRequest,
  type NumberedCall,
} from '../../../seam/action-protocol.ts';
import type { GuestCalls } from './requests.ts';
import { REQUEST_COST, type SessionContext } from './session-context.ts';

/** The maximum age of a request that `resend` repeats. A waiting guest will have retried an older one itself. */
const RESEND_MS = 2000;

/** Validates one guest's action calls, and forwards them to the executor. The guest reads results from its receipt. */
export class CallHandler<V> {
  /** The number of the guest's oldest pending call. It never decreases. */
  #first = 0;
  /** The highest call number charged to the guest's budget. Retries cost less than new calls. */
  #paidUpTo = 0;
  /** The last request that had calls. */
  #lastForwarded: { readonly request: CallRequest; readonly at: number } | null = null;

  constructor(
    private readonly session: SessionContext<V>,
    /** True if the invitation allows at least one action. */
    private readonly mayCall: boolean,
  ) {}

  handle(given: GuestCalls): void {
    const { member, grant, tab } = this.session;
    const { first, calls } = given;
    if (first < this.#first) throw new Error('The guest has gone back to a call that has ended.');
    for (const call of calls) this.#check(call, first);
    this.#first = first;
    this.#chargeFor(given);
    if (!this.mayCall) return;

    // The member sets the caller's identity, so that a guest cannot impersonate another caller.
    const request = { ...given, calls: calls.map(encodeCall), opening: tab, caller: grant.guest, grant };
    if (calls.length > 0) this.#lastForwarded = { request, at: this.#now };
    member.calls.forward(request);
  }

  /** Resends the last request, which may have been lost while the executor was unreachable. */
  resend(): void {
    const last = this.#lastForwarded;
    if (last !== null && this.#now - last.at < RESEND_MS) this.session.member.calls.forward(last.request);
  }

  get #now(): number {
    return this.session.member.data.deps.platform.clock.now();
  }

  /** Throws if the call violates the protocol. */
  #check({ number, action, args }: NumberedCall, first: number): void {
    const { permit, member } = this.session;
    if (!permit.allows({ action })) throw new Error('The guest may not call this action.');
    if (number < first || number >= first + MAX_GUEST_CALLS) throw new Error('The call is not pending.');
    if (
      checkValue(args, member.data.deps.config.limits.valueBytes) !== null ||
      !Array.isArray(JSON.parse(args))
    )
      throw new Error('The arguments are too long or not an array.');
  }

  #chargeFor({ first, calls }: GuestCalls): void {
    // Do not charge for calls before `first`. If the guest has switched members, the previous one charged for them.
    const paidBefore = Math.max(this.#paidUpTo, first - 1);
    this.#paidUpTo = Math.max(paidBefore, ...calls.map(({ number }) => number));
    const newCalls = this.#paidUpTo - paidBefore;
    this.session.charge(REQUEST_COST.callRequest + newCalls * REQUEST_COST.newCall);
  }
}
