import type { Found, StoredRegisters } from '../../../src/core/abd/register.ts';
import type { AbdMember, RecordedCall, RecordedMessage } from '../../../src/lab/counterexample/recording.ts';
import type { AbdEvent, LogNode, ReplicaNode } from '../abd/driver.ts';
import type { Fact } from '../abd/invariants.ts';
import { describeMessage, describeValue } from '../abd/narrate.ts';
import { withNames } from '../search/model.ts';
import { drawable, type MessageEvent, type Observer } from './observer.ts';

type AbdNode = ReplicaNode | LogNode;

export class AbdObserver implements Observer<AbdNode, AbdEvent, Fact> {
  readonly calls: RecordedCall[] = [];
  /** By request. */
  readonly #calls = new Map<number, RecordedCall>();
  /** The replicas that responded in each request's first phase, which the core forgets in the second. */
  readonly #queried = new Map<number, { readonly names: string[]; readonly isComplete: boolean }>();

  onStep(step: number, node: AbdNode, event: AbdEvent, facts: readonly Fact[]): void {
    if ('epochs' in node) return;
    for (const fact of facts) this.#onFact(step, withNames(node.id), fact);
    for (const { request, answers, stored } of node.image?.operations.underWay ?? []) {
      const before = this.#queried.get(request);
      if (stored === null) {
        this.#queried.set(request, { names: respondersIn(answers), isComplete: false });
      } else if (before?.isComplete !== true) {
        const last = withNames(event.kind === 'message' ? event.from : event.at);
        this.#queried.set(request, {
          names: [...new Set([...(before?.names ?? []), last])],
          isComplete: true,
        });
      }
    }
  }

  memberOf(node: AbdNode): AbdMember | null {
    if ('epochs' in node) return null;
    const { id, disk, image } = node;
    const [register] = disk.registers;
    const open = image?.operations.underWay.at(-1);
    return {
      algorithm: 'abd',
      name: withNames(id),
      disk: describeDisk(disk),
      isReplica: image?.epoch.replicas.includes(id) === true,
      register: register === undefined ? null : taggedOf(register),
      operation:
        open === undefined
          ? null
          : {
              kind: open.operation.kind,
              queried: this.#queried.get(open.request)?.names ?? [],
              storing: open.stored && taggedOf(open.stored),
              stored: open.stored === null ? [] : respondersIn(open.answers),
            },
    };
  }

  messageOf(
    _: AbdNode,
    { message }: MessageEvent<AbdEvent>,
  ): Pick<RecordedMessage, 'type' | 'text' | 'facts'> {
    if (message.type === 'message')
      return { type: message.message.type, text: withNames(describeMessage(message.message)), facts: {} };
    const text =
      message.type === 'epoch' ? `start of epoch ${message.epoch.number}` : 'ready for the new epoch';
    return { type: null, text, facts: {} };
  }

  #onFact(step: number, at: string, fact: Fact): void {
    if (fact.kind === 'called') {
      const { operation } = fact;
      const value = operation.kind === 'write' ? operation.value : null;
      const call: RecordedCall = { at, kind: operation.kind, value, askedAt: step, answer: null };
      this.#calls.set(fact.request, call);
      this.calls.push(call);
    }
    if (fact.kind !== 'replied') return;
    const call = this.#calls.get(fact.request);
    if (call === undefined) return;
    call.answer = { outcome: fact.result.outcome, at: step };
    if (call.kind === 'read' && fact.result.outcome === 'ok') call.value = fact.result.value;
  }
}

/** A rule chooses the keys. They start with the responder's id, even if the rule counts a response twice. */
function respondersIn(answers: ReadonlyMap<string, unknown>): string[] {
  return Array.from(answers.keys(), (key) => withNames(key).replace(/ .*/, ''));
}

function taggedOf({ tag, value }: Found): NonNullable<AbdMember['register']> {
  return {
    value,
    counter: drawable(tag.counter),
    writer: withNames(tag.writer),
    operation: drawable(tag.operation),
  };
}

function describeDisk({ registers: [register], state: { ready, sealed } }: StoredRegisters): string {
  return [
    withNames(describeValue(register ?? null)),
    ...(ready === 0 ? [] : [`ready for epoch ${ready}`]),
    ...(sealed === 0 ? [] : [`has sealed epoch ${sealed}`]),
  ].join(', ');
}
