import type { Finding, Operation } from '../../harness/workloads/workload.ts';
import { shrinkList } from '../../shared/base/shrink.ts';
import { Diagram } from './diagram.ts';
import { FINAL_PREFIX, replay, type Run, type Script, type Step, type Subject } from './run.ts';

/** A failing run, reduced to the faults and calls that it needs. */
export interface ModuleFailure extends Finding {
  readonly seed: number;
  readonly script: Script;
  /** How many faults and calls the seed had before it was shrunk. */
  readonly drawnSteps: number;
  /** When the violation became visible. */
  readonly atMs: number;
  /** False if a second run of the seed differed, so that the module has a source of time or chance of its own. */
  readonly isRepeatable: boolean;
  /** Each node's `state()` at `atMs`, and its last lines of `console.log`. */
  readonly nodes: readonly {
    readonly name: string;
    readonly state: string;
    readonly log: readonly string[];
  }[];
  readonly diagram: readonly string[];
}

/** Shrinking is limited by events instead of time, so that every machine reports the same run. */
const SHRINK_EVENTS = 400_000;
const SHORT_LIMIT_PACES = 8;
const LOG_LINES = 5;

export async function explain(
  subject: Subject,
  failed: Run,
  finding: Finding,
  isTraced: boolean,
): Promise<ModuleFailure> {
  const isUndecided = finding.isUndecided === true;
  const isRepeatable =
    isUndecided || fingerprintOf(await replay(subject, failed.script)) === fingerprintOf(failed);
  const smallest = isRepeatable && !isUndecided ? await shrinkQuickly(subject, failed, finding) : failed;
  const { world, script } = smallest;
  const shown = smallest.finding ?? finding;
  const last = lastReturnOf(shown);
  const atMs = last?.returnMs ?? world.clock.now();
  let isOver = false;
  const diagram = new Diagram(world.members, script.endMs, isTraced);
  const nodes = world.members.map((name) => ({ name, state: '', log: [] as string[] }));
  await replay(subject, script, (event, nowMs) => {
    // A node's state is read after the event in which it answers.
    if (isOver && (event.kind !== 'state' || nowMs > atMs)) return;
    isOver ||= event.kind === 'return' && event.operation.call === last?.call;
    diagram.add(event, nowMs);
    const node = 'member' in event ? nodes.find(({ name }) => name === event.member) : undefined;
    if (node === undefined) return;
    if (event.kind === 'log')
      node.log = [...node.log, `${Math.floor(nowMs)} ms: ${event.text}`].slice(-LOG_LINES);
    if (event.kind === 'state') node.state = event.text;
    if (event.kind === 'crash' || event.kind === 'restart')
      node.state = event.kind === 'crash' ? 'crashed' : '';
  });
  const { seed } = script.setup;
  const drawnSteps = failed.script.steps.length;
  return {
    ...shown,
    // Work that takes real time, such as a request, looks like a stall in virtual time.
    ...(!isRepeatable && shown.property === 'progress' && { isUndecided: true }),
    seed,
    script,
    drawnSteps,
    atMs,
    isRepeatable,
    nodes,
    diagram: diagram.lines(),
  };
}

/** Each try of a stall would wait for the whole progress limit. So it is shrunk with a short one, and then confirmed. */
async function shrinkQuickly(subject: Subject, failed: Run, finding: Finding): Promise<Run> {
  const { setup } = failed.script;
  const progressLimitMs = SHORT_LIMIT_PACES * subject.traits.paceMs;
  if (finding.property === 'progress' && progressLimitMs < setup.progressLimitMs) {
    const impatient = { ...failed, script: { ...failed.script, setup: { ...setup, progressLimitMs } } };
    const { script } = await shrink(subject, impatient, finding);
    const confirmed = await replay(subject, { ...script, setup });
    if (confirmed.finding?.property === finding.property) return confirmed;
  }
  return shrink(subject, failed, finding);
}

async function shrink(subject: Subject, failed: Run, finding: Finding): Promise<Run> {
  let smallest = failed;
  let events = 0;
  const fails = async (change: Partial<Script>): Promise<boolean> => {
    const run = await replay(subject, { ...smallest.script, ...change });
    events += run.world.scheduler.steps;
    if (run.finding?.property !== finding.property || run.finding.isUndecided === true) return false;
    smallest = run;
    return true;
  };
  // Ending the faults early comes first, because it makes every later try shorter.
  const endEarly = async (): Promise<void> => {
    for (let cutMs = smallest.script.endMs / 2; cutMs >= subject.traits.paceMs / 4; cutMs /= 2) {
      const endMs = Math.floor(smallest.script.endMs - cutMs);
      if (endMs >= 0)
        await fails({ endMs, steps: smallest.script.steps.filter(({ atMs }) => atMs <= endMs) });
    }
  };
  // The final calls become steps too, so that those which the failure does not need can be removed.
  const { steps: drawn, endMs: drawnEndMs } = failed.script;
  const violationMs = Math.floor(lastReturnOf(finding)?.returnMs ?? 0);
  const finalCalls = failed.world.clients.history
    .slice(drawn.filter(({ act }) => act.kind === 'call').length)
    .filter(({ callMs }) => callMs <= violationMs)
    .map(({ member, f, args, callMs }): Step => ({
      atMs: Math.floor(callMs),
      act: { kind: 'call', member, f, args: renamed(args) },
    }));
  if (finalCalls.length > 0)
    await fails({
      steps: [...drawn, { atMs: drawnEndMs, act: { kind: 'heal' } }, ...finalCalls],
      endMs: violationMs,
    });
  await endEarly();
  await shrinkList(
    smallest.script.steps,
    (steps) => fails({ steps }),
    () => events < SHRINK_EVENTS,
  );
  await endEarly();
  return smallest;
}

/** A replay makes its own final calls, whose values must differ from those of all steps. */
function renamed(args: readonly unknown[]): unknown[] {
  return JSON.parse(JSON.stringify(args).replaceAll(`"${FINAL_PREFIX}`, '"late-')) as unknown[];
}

/** The operation of the evidence that succeeded last. */
function lastReturnOf({ operations = [] }: Finding): Operation | undefined {
  return operations
    .filter(({ outcome }) => outcome === 'ok')
    .sort((a, b) => a.return - b.return)
    .at(-1);
}

function fingerprintOf({ world, finding }: Run): string {
  return JSON.stringify([finding, world.clients.history, world.network.messages, world.clock.now()]);
}
