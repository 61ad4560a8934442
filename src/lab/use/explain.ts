import type { MemberId } from '../../core/common/ids.ts';
import type { HistoryOperation } from '../../instruments/check/history/history.ts';
import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import { storyOf } from '../../instruments/trace/story/story.ts';
import type { Subject, TraceStory, Telling } from '../../instruments/trace/story/telling.ts';
import { storyOfTries } from '../../instruments/trace/story/tried-story.ts';
import { timeOfDay } from '../common/time-labels.ts';
import { runsOf } from '../consistency/report.ts';
import type { OperationRecord } from '../model/operation.ts';
import type { PageController } from '../model/page-controller.ts';
import { deviceTime } from '../model/page-time.ts';
import * as text from '../texts/use.ts';

/** Explains an operation's `unknown` outcome from all nodes' traces. */
export async function storyOfRecord(
  { operation, startedAt, at, lead }: OperationRecord,
  durationMs: number,
  controller: PageController,
): Promise<TraceStory> {
  const { status } = controller.view;
  const from = deviceTime(startedAt);
  const { members } = status;
  const leader = members.find(({ name }) => name === lead?.leader)?.id ?? null;
  const asked = {
    node: (members.find(({ name }) => name === at)?.id ?? status.memberId) as MemberId,
    key: 'key' in operation ? operation.key : null,
    from,
    to: from + durationMs,
    leader: leader as MemberId | null,
    term: lead?.term ?? 0,
  };
  const events = await eventsOf({ from, to: asked.to, digest: null }, controller);
  return storyOf(events, asked, tellingOf(controller));
}

/** Explains the `unknown` outcome of an operation in one of this page's consistency tests. */
export async function storyOfTested(
  operation: HistoryOperation,
  controller: PageController,
): Promise<TraceStory> {
  const { call, key } = operation;
  const { status } = controller.view;
  const test = runsOf(controller.view.test).find(({ check }) =>
    check?.keys.some(({ operations }) => operations.includes(operation)),
  );
  const write = test?.openWrites.find((one) => one.call === call);
  const tries = (write?.tries ?? []).flatMap(({ member, from, to }) => {
    const node = status.members.find(({ name }) => name === member)?.id;
    const dateOf = (ms: number): number => deviceTime((test?.historyBegin ?? 0) + ms);
    return node === undefined ? [] : [{ node: node as MemberId, from: dateOf(from), to: dateOf(to) }];
  });
  const [first] = tries;
  const digest = write?.digest ?? null;
  if (first === undefined || digest === null) return { sentences: [text.notKnown], event: null, entry: null };
  const to = Math.max(...tries.map((one) => one.to));
  const events = await eventsOf({ from: first.from, to, digest }, controller);
  return storyOfTries(events, { key, digest, tries }, tellingOf(controller));
}

async function eventsOf(subject: Subject, controller: PageController): Promise<readonly TraceEvent[]> {
  return controller.storyEvents?.(subject) ?? controller.view.live.events;
}

function tellingOf({ view: { status } }: PageController): Telling {
  return {
    nameOf: (id) => status.members.find((member) => member.id === id)?.name ?? text.formerMember,
    clock: timeOfDay,
  };
}
