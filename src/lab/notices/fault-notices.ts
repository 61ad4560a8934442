import type { FaultRule } from '../model/api.ts';
import type { Notice, PageView, ShownNodeState } from '../model/view.ts';
import { faultSentence } from '../texts/model.ts';
import * as text from '../texts/model.ts';
import type { PresetName } from '../../instruments/proxy/presets.ts';

/** Listed again, so that the first download need not include the presets' code. The compiler checks the list. */
const PRESETS: { readonly [Name in PresetName]: Name } = {
  isolate: 'isolate',
  split: 'split',
  'majorities-ring': 'majorities-ring',
  bridge: 'bridge',
  'one-way': 'one-way',
  flaky: 'flaky',
  slow: 'slow',
  swizzle: 'swizzle',
};

const NAMES = new Map(Object.entries({ ...PRESETS, ...text.sources }));

/**
 * Derives a fault's name from a rule id, which is all that a trace records. Tests prefix preset ids with `test:`. A
 * user's own rule is named after its id.
 */
export function faultName(id: string): string {
  const [source = '', detail] = id.split(':');
  if (detail === undefined) return text.rule(id);
  const preset = source === 'test' ? NAMES.get(detail) : undefined;
  return preset ?? NAMES.get(source) ?? text.rule(id);
}

export type PresentFaults = Pick<PageView, 'rules' | 'nodes'>;
export type NewNotice = Omit<Notice, 'id' | 'time'>;

/** Reports when each link or member fault starts and ends, regardless of which tab caused it. */
export class FaultNotices {
  #rules: readonly FaultRule[] = [];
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

  #ofRules({ rules }: PresentFaults): NewNotice[] {
    const ended = describeRules(without(this.#rules, rules));
    const begun = describeRules(without(rules, this.#rules));
    this.#rules = rules;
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
      const before = this.#states.get(name) ?? 'running';
      if (state === before) continue;
      this.#states.set(name, state);
      const isRestart = before === 'stopped' && state === 'running';
      notices.push(
        noticeOf(isRestart ? text.restarted(name) : text.became(name, state), state !== 'running'),
      );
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

function without(rules: readonly FaultRule[], others: readonly FaultRule[]): FaultRule[] {
  const keyOf = (rule: FaultRule): string => `${rule.id} ${faultSentence(rule)}`;
  const known = new Set(others.map(keyOf));
  return rules.filter((rule) => !known.has(keyOf(rule)));
}

/** Rules with the same name, such as those of a preset, count as one fault. */
export function describeRules(rules: readonly FaultRule[]): string[] {
  const sentences = new Map<string, string[]>();
  for (const rule of rules) {
    const name = faultName(rule.id);
    sentences.set(name, [...(sentences.get(name) ?? []), faultSentence(rule)]);
  }
  return [...sentences].map(([name, own]) => text.fault(name, own));
}
