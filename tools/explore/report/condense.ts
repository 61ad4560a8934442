import { isDeepStrictEqual } from 'node:util';
import { membersAfter, type Recording } from '../../../src/lab/counterexample/recording.ts';
import { plural } from '../../../src/shared/text/plural.ts';
import type { Event } from '../search/model.ts';

/** Enough for a few elections. */
export const MAX_FAULTLESS_STEPS = 50;

/**
 * A cluster that makes no progress runs for thousands of steps. After step `from`, this omits the steps that show nothing
 * new, and all that exceed the limit, except for the mistake.
 * `events` has each step's event. Steps are numbered from 1.
 */
export function condense(recording: Recording, events: readonly Event[], from: number): Recording {
  const { mistake } = recording;
  const news = withoutRepeats(recording, exchangesOf(recording, events, from));
  const kept = [...Array.from({ length: from }, (_, at) => at + 1), ...news.slice(0, MAX_FAULTLESS_STEPS)];
  if (mistake && mistake.step > (kept.at(-1) ?? 0)) kept.push(mistake.step);
  const steps = recording.steps.flatMap((step, previous) => {
    if (!kept.includes(previous + 1)) return [];
    return previous === 0 || kept.includes(previous) ? step : { ...step, text: `Later, ${step.text}` };
  });
  const last = kept.at(-1) ?? 0;
  if (news.length > MAX_FAULTLESS_STEPS) steps.push(...summaryAfter(recording, steps, last));
  else if (last < events.length) steps.push({ text: 'The rest of the run shows nothing new.', member: null });
  // The next step that is shown stands for an omitted one.
  const renumber = (step: number): number => kept.filter((each) => each < step).length + 1;
  return {
    ...recording,
    steps,
    ...(mistake && mistake.step > 0 && { mistake: { ...mistake, step: renumber(mistake.step) } }),
    messages: recording.messages
      .filter(({ sentAt }) => kept.includes(sentAt))
      .map((each) => ({ ...each, sentAt: renumber(each.sentAt), receivedAt: each.receivedAt.map(renumber) })),
    calls: recording.calls.map(({ askedAt, answer, ...call }) => ({
      ...call,
      askedAt: renumber(askedAt),
      answer: answer && { ...answer, at: renumber(answer.at) },
    })),
  };
}

/** An exchange is a series of actions, with the messages and writes that they cause. Idle ticks belong to none. */
function exchangesOf(recording: Recording, events: readonly Event[], from: number): number[][] {
  const active = new Set([
    ...recording.messages.map(({ sentAt }) => sentAt),
    ...recording.calls.flatMap(({ askedAt, answer }) => [askedAt, answer?.at]),
    recording.mistake?.step,
  ]);
  const isAction = (step: number): boolean => events[step - 1]?.kind === 'action';
  const exchanges: number[][] = [[]];
  for (let step = from + 1; step <= events.length; step += 1) {
    if (isAction(step) && !isAction(step - 1)) exchanges.push([]);
    if (!isAction(step) || active.has(step) || changesMembers(recording, [step]))
      exchanges.at(-1)?.push(step);
  }
  return exchanges;
}

function withoutRepeats(recording: Recording, exchanges: readonly number[][]): number[] {
  const seen = new Set<string>();
  return exchanges.flatMap((exchange) => {
    const text = exchange.map((step) => recording.steps[step - 1]?.text).join();
    const hasMistake = exchange.includes(recording.mistake?.step ?? 0);
    if (seen.has(text) && !hasMistake && !changesMembers(recording, exchange)) return [];
    seen.add(text);
    return exchange;
  });
}

function changesMembers(recording: Recording, steps: readonly number[]): boolean {
  const before = membersAfter(recording, (steps[0] ?? 1) - 1);
  return !isDeepStrictEqual(before, membersAfter(recording, steps.at(-1) ?? 0));
}

/** Replaces the rest of the run. A step changes only one member, so each member that still changes gets its own. */
function summaryAfter(recording: Recording, shown: Recording['steps'], step: number): Recording['steps'] {
  const { length } = recording.steps;
  const before = membersAfter({ ...recording, steps: shown }, shown.length);
  const changed = membersAfter(recording, length).filter(
    (member, at) => !isDeepStrictEqual(member, before[at]),
  );
  return [
    { text: `The run continues for ${plural(length - step, 'more step')}.`, member: null },
    ...changed.map((member) => ({ text: `${member.name} ends with this on disk: ${member.disk}.`, member })),
  ];
}
