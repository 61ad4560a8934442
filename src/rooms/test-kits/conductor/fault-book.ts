import { parseFaultRule } from '../../../shared/config/schema.ts';
import { MESSAGE_TYPES } from '../../../core/message.ts';
import { FAULTS, keepsSequence, type FaultKind, type FaultRule } from '../../../shared/config/fault-rule.ts';
import {
  NO_FAULTS,
  PAGE_MESSAGES,
  WIRE_MESSAGE,
  type DirectBlock,
  type FaultView,
} from '../contract/contract.ts';

/** The fault rules, the direct-path block or the outage created by one call, such as `partition`. */
export interface BookedFault {
  readonly what: string;
  readonly ids: readonly string[];
}

/** The fault rules of a test, and which of them have hit a message. */
export class FaultBook {
  view: FaultView = NO_FAULTS;
  readonly #hits = new Set<string>();
  #lastId = 0;

  /** Activates rules under new ids. Throws a `TypeError` for an invalid rule. */
  add(what: string, given: readonly Omit<FaultRule, 'id'>[]): BookedFault {
    const rules = given.map((rule): FaultRule => {
      const { from, to, messages, ...rest } = rule;
      const id = `${rule.kind}:${(this.#lastId += 1)}`;
      // Leave `from` and `to` out of the validation. They hold tab names, which are checked when a tab opens and need
      // not be valid member names.
      const parsed = parseFaultRule({ ...rest, id });
      if (!parsed.ok) throw new TypeError(`${what}: ${parsed.problems.join('; ').replaceAll('rule.', '')}`);
      const problem = messages === undefined ? null : problemOfMessages(rule.kind, messages);
      if (problem !== null) throw new TypeError(`${what}: messages: ${problem}`);
      return {
        ...parsed.rule,
        ...(from && { from }),
        ...(to && { to }),
        ...(messages && { messages: [...messages] }),
      };
    });
    this.#change({ rules: [...this.view.rules, ...rules] });
    return { what, ids: rules.map(({ id }) => id) };
  }

  block(what: string, ends: Omit<DirectBlock, 'id'>): BookedFault {
    const id = `block:${(this.#lastId += 1)}`;
    this.#change({ blocks: [...this.view.blocks, { ...ends, id }] });
    return { what, ids: [id] };
  }

  stopSignaling(): BookedFault {
    const id = `outage:${(this.#lastId += 1)}`;
    this.#change({ outages: [...this.view.outages, { id }] });
    return { what: 'stopSignaling()', ids: [id] };
  }

  /** Removes the given faults, or all of them by default. */
  remove(ids?: readonly string[]): void {
    const stays = ({ id }: { readonly id: string }): boolean => ids?.includes(id) === false;
    const { rules, blocks, outages } = this.view;
    this.#change({
      rules: rules.filter(stays),
      blocks: blocks.filter(stays),
      outages: outages.filter(stays),
    });
  }

  setTab(member: string, tab: string): void {
    this.#change({ tabs: { ...this.view.tabs, [member]: tab } });
  }

  setPage(page: string, tab: string): void {
    this.#change({ pages: { ...this.view.pages, [page]: tab } });
  }

  onHit(rule: string): void {
    this.#hits.add(rule);
  }

  hasHit({ ids }: BookedFault): boolean {
    return ids.some((id) => this.#hits.has(id));
  }

  #change(change: Partial<FaultView>): void {
    this.view = { ...this.view, ...change, version: this.view.version + 1 };
  }
}

function problemOfMessages(kind: FaultKind, messages: readonly string[]): string | null {
  const known = [...MESSAGE_TYPES, ...PAGE_MESSAGES, WIRE_MESSAGE];
  if (
    !Array.isArray(messages) ||
    messages.length === 0 ||
    messages.some((type: string) => !known.includes(type))
  )
    return `expected a list of values from ${known.join(', ')}, received ${JSON.stringify(messages)}`;
  if (!keepsSequence(kind) && messages.includes(WIRE_MESSAGE))
    return 'the messages of a guest arrive once, and in order';
  return FAULTS[kind].delivery === 'twice' && messages.includes('channel')
    ? 'a value of a channel never arrives twice'
    : null;
}
