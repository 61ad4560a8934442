import type { LinkCommand, NodeStatus, SeenWrite } from '../../node/contract/contract.ts';
import type { HintStorage } from '../supervisor/platform.ts';

/**
 * Notes the last write that a member has applied, before its caller learns of it. The disk records that only a moment later, and
 * until then a restored leader could overwrite the write like an uncommitted one (docs/decisions/0073).
 */
export class SeenWrites {
  /** Null: there is no member yet, or its copy is being deleted. */
  #member: string | null = null;
  #stored: readonly string[] = [];
  #closed: readonly string[] = [];
  #hasReportedLoss = false;

  constructor(
    private readonly storage: HintStorage,
    private readonly clusterId: string,
    private readonly tellNode: (command: LinkCommand) => void,
  ) {}

  /** Call it before the node gets a link. */
  open(member: string): void {
    this.#member = member;
    this.#sendNoteToNode(member);
  }

  note({ index, term }: SeenWrite): void {
    if (this.#member !== null) this.storage.setItem(this.#keyOf(this.#member), `${index} ${term}`);
  }

  /** Returns true once, when the node has found that its history lacks the noted write. */
  onStatus({ memberId, voting, hasLostWrite }: NodeStatus): boolean {
    const { stored = [], closed = [] } = voting?.siblings ?? {};
    for (const member of this.#stored) if (!stored.includes(member)) this.#forget(member);
    for (const member of closed) if (!this.#closed.includes(member)) this.#sendNoteToNode(member);
    this.#stored = stored;
    this.#closed = closed;
    if (hasLostWrite !== true || this.#hasReportedLoss) return false;
    this.#hasReportedLoss = true;
    this.#forget(memberId);
    return true;
  }

  forgetClosed(): void {
    for (const member of this.#closed) this.#forget(member);
  }

  /** The member's copy is deleted or replaced. */
  close(): void {
    if (this.#member !== null) this.#forget(this.#member);
    this.#member = null;
  }

  #sendNoteToNode(member: string): void {
    const [, index, term] =
      /^(\d{1,15}) (\d{1,15})$/.exec(this.storage.getItem(this.#keyOf(member)) ?? '') ?? [];
    if (term !== undefined) this.tellNode({ type: 'seen', member, index: Number(index), term: Number(term) });
  }

  #forget(member: string): void {
    this.storage.removeItem(this.#keyOf(member));
  }

  #keyOf(member: string): string {
    return `tabraft/${this.clusterId}/${member}/seen`;
  }
}
