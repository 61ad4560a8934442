import type { Instruction } from '../../../../core/kv/instruction.ts';
import { sleep } from '../../../../base/clock.ts';
import { checkValue } from '../../../../base/text-checks.ts';
import { PENDING_OWNER } from '../../../data/writes/instructions.ts';
import { keysOfGrant } from '../../protocol/grants.ts';
import { MAX_PRESENCE_BYTES, type RequestOf } from '../../protocol/messages.ts';
import type { SessionContext } from './session-context.ts';

const RETRY_MS = 1000;
/** A guest whose socket was cut has this long to write its entries again. */
const RETURN_MS = 3000;

/** The entries of one guest in presences. They are ephemeral keys of its member, so they also go when that crashes. */
export class PresenceHandler<V> {
  /** For each key, the revision of the last write. It resolves with null if that write's outcome is unknown. */
  readonly #written = new Map<string, Promise<number | null>>();

  constructor(private readonly served: SessionContext<V>) {}

  set({ id, name, text }: RequestOf<'presence'>): void {
    const { served } = this;
    if (checkValue(text, MAX_PRESENCE_BYTES) !== null) throw new Error('The guest may not store this.');
    if (!served.check(id, [{ presence: name }])) return;
    const key = `${name}/${served.tab}`;
    served.inTurn(async () => {
      if (text !== null && !this.#isReadable(key, text)) {
        await served.send({
          type: 'failed',
          id,
          code: 'invalid',
          message: 'The member’s codec or schema rejects this value.',
        });
        return;
      }
      const [invitation, removal] = keysOfGrant(served.grant);
      const instructions: Instruction[] = [
        { op: 'ASSERT_VERSION', key: invitation, version: 1 },
        { op: 'ASSERT_VERSION', key: removal, version: 0 },
        text === null ? { op: 'SET', key, val: null } : { op: 'OWN', key, val: text, owner: PENDING_OWNER },
      ];
      const commit = served.data.withOwnTimeout((timeoutMs) =>
        served.data.commit(instructions, timeoutMs, 'first'),
      );
      this.#written.set(
        key,
        commit.then(
          ({ applied, revision }) => (applied ? revision : null),
          () => null,
        ),
      );
      await served.send({ type: 'result', id, items: [], revision: (await commit).revision });
    });
  }

  close(wasCut: boolean): void {
    const removeAll = (): void => {
      for (const [key, written] of this.#written) void this.#remove(key, written);
    };
    if (wasCut) this.served.data.deps.platform.clock.after(RETURN_MS, removeAll);
    else removeAll();
  }

  /** A value that does not decode would put an error into everybody's view. */
  #isReadable(key: string, text: string): boolean {
    try {
      this.served.data.decode(key, text);
      return true;
    } catch {
      return false;
    }
  }

  /** The guest may have moved, and written the key through another member. That entry stays. */
  async #remove(key: string, written: Promise<number | null>): Promise<void> {
    const { data } = this.served;
    const revision = await written;
    const conditions: Instruction[] = revision === null ? [] : [{ op: 'ASSERT_REVISION', key, revision }];
    while (data.failure === null) {
      try {
        await data.commit([...conditions, { op: 'SET', key, val: null }], data.ownTimeoutMs, 'first');
        return;
      } catch {
        await sleep(data.deps.platform.clock, RETRY_MS);
      }
    }
  }
}
