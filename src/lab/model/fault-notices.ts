import type { FaultRule } from './api.ts';
import type { Notice, PageView, ShownNodeState } from './view.ts';
import * as text from './texts/fault-notices.ts';
import { faultSentence } from './texts/fault-rule.ts';

export type PresentFaults = Pick<PageView, 'rules' | 'nodes'>;
export type NewNotice = Omit<Notice, 'id' | 'time'>;

/** Reports when each link or member fault starts and ends, regardless of which tab caused it. */
export class FaultNotices {
  #faults: readonly string[] = [];
  readonly #states = new Map<string, ShownNodeState>();
  /** The members that this tab's node has heard from since it started. */
  readonly #heard = new Set<string>();

  /** Call this when this tab closes its own links to stop or restart its node, so that they don't count as faults. */
  onLinksClosed(): void {
    this.#heard.clear();
  }

  /** Returns notices for the faults that have started or ended since the last call. */
  take(now: PresentFaults): NewNotice[] {
    // Report nothing while the node is starting, because it does not know the members or rules yet.
    if (now.nodes.length === 0) return [];
    return [...this.#ofRules(now), ...this.#ofNodes(now)];
  }

  #ofRules(now: PresentFaults): NewNotice[] {
    const faults = describeRules(now);
    const ended = this.#faults.filter((fault) => !faults.includes(fault));
    const begun = faults.filter((fault) => !this.#faults.includes(fault));
    this.#faults = faults;
    const notices: NewNotice[] = [];
    if (ended.length > 0) notices.push(noticeOf(text.ended(ended), false));
    if (begun.length > 0) notices.push(noticeOf(text.began(begun), true));
    return notices;
  }

  #ofNodes({ nodes }: PresentFaults): NewNotice[] {
    const notices: NewNotice[] = [];
    for (const { name, state } of nodes) {
      // A member is unreachable until its link first opens, which is not a fault.
      if (state === 'gone' && !this.#heard.has(name)) continue;
      this.#heard.add(name);
      if (state === (this.#states.get(name) ?? 'running')) continue;
      this.#states.set(name, state);
      notices.push(noticeOf(text.became(name, state), state !== 'running'));
    }
    // Forget removed members, because a new member may reuse one of their names.
    for (const known of this.#heard) {
      if (nodes.some(({ name }) => name === known)) continue;
      this.#heard.delete(known);
      this.#states.delete(known);
    }
    return notices;
  }
}

function noticeOf(sentence: string, isFault: boolean): NewNotice {
  return { level: isFault ? 'warning' : 'info', text: sentence, isFault };
}

/** The two rules that isolate a member count as one fault. */
function describeRules({ rules, nodes }: PresentFaults): string[] {
  const cuts = rules.filter(
    ({ kind, messages, probability = 1 }) => kind === 'drop' && messages === undefined && probability === 1,
  );
  const isolations = new Map<FaultRule, string>();
  for (const { name } of nodes) {
    const outgoing = cuts.find(({ from, to }) => String(from) === name && to === undefined);
    const incoming = cuts.find(({ from, to }) => String(to) === name && from === undefined);
    if (outgoing === undefined || incoming === undefined) continue;
    for (const rule of [outgoing, incoming]) isolations.set(rule, text.isolation(name));
  }
  return [...new Set(rules.map((rule) => isolations.get(rule) ?? faultSentence(rule)))];
}
