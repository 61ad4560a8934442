import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { AREAS, type Area } from '../mutate/areas.ts';
import { diffOf, editsOf, sampleOf, type Edit } from '../mutate/edits.ts';
import { nameOf, Trials, type Verdict } from '../mutate/trial.ts';
import { exitStatusOf, integerOf, UsageError } from './usage.ts';

const NAMES = Object.keys(AREAS);
const HELP = `Usage: npm run mutate -- [--count 20] [--seed 1] [--only ID,ID] [--list] [AREA...]

Makes random one-line edits, one at a time, and reports those that no check notices
(docs/testing/mutants.md).
The working tree does not change. The areas are ${NAMES.join(', ')} (default: all).

  --count N     the size of the sample, over all given areas (default: 20)
  --seed N      chooses the sample (default: 1)
  --only IDS    run these edits instead of a sample
  --list        print the edits, and run nothing
  --help        print this text

Exit status: 0 all edits were killed; 1 one was not, or a check fails without an edit; 2 bad usage.`;

process.exitCode = await exitStatusOf('mutate', main);

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      count: { type: 'string', default: '20' },
      seed: { type: 'string', default: '1' },
      only: { type: 'string' },
      list: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    console.log(HELP);
    return 0;
  }
  const [count, seed] = [integerOf('--count', values.count, 1), integerOf('--seed', values.seed, 0)];
  const areas = [...new Set(positionals.length > 0 ? positionals : NAMES)].map(areaNamed);
  const trials = new Trials(fileURLToPath(new URL('../../..', import.meta.url)));
  process.on('exit', () => trials.close());
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));

  const areaOf = new Map(areas.flatMap((area) => editsIn(area, trials).map((edit) => [edit, area] as const)));
  const all = [...areaOf.keys()];
  const edits = values.only?.split(',').map((id) => editNamed(id, all)) ?? sampleOf(all, seed, count);
  console.log(`${edits.length} of ${all.length} edits${values.only === undefined ? `, seed ${seed}` : ''}`);
  if (values.list) {
    for (const edit of edits) console.log(diffOf(edit));
    return 0;
  }
  return judgeAll(trials, edits, (edit) => areaOf.get(edit)?.checks ?? []);
}

async function judgeAll(
  trials: Trials,
  edits: readonly Edit[],
  checksOf: (edit: Edit) => Area['checks'],
): Promise<number> {
  for (const check of new Set(edits.flatMap(checksOf)))
    console.log(`baseline ${cpuTime(await trials.baseline(check))}  ${nameOf(check)}`);
  const found: Record<Verdict['outcome'], Edit[]> = { killed: [], survived: [], undecided: [] };
  for (const edit of edits) {
    const { outcome, reason, cpuMs } = await trials.judge(edit, checksOf(edit));
    found[outcome].push(edit);
    console.log(`${edit.id} ${cpuTime(cpuMs)}  ${outcome}  ${edit.file}:${edit.line}  ${reason}`);
    if (outcome !== 'killed') console.log(diffOf(edit));
  }
  const { killed, survived, undecided } = found;
  console.log(`\n${killed.length} killed, ${survived.length} survived, ${undecided.length} undecided`);
  const left = [...survived, ...undecided].map(({ id }) => id);
  if (left.length > 0) console.log(`To run them again: npm run mutate -- --only ${left.join(',')}`);
  return left.length > 0 ? 1 : 0;
}

function editsIn({ files }: Area, trials: Trials): Edit[] {
  return files.flatMap((each) => {
    const [file, within] = typeof each === 'string' ? [each] : each;
    return editsOf(file, trials.source(file), within);
  });
}

function areaNamed(name: string): Area {
  const area = NAMES.includes(name) ? AREAS[name] : undefined;
  if (area === undefined) throw new UsageError(`Expected one of ${NAMES.join(', ')}, received "${name}"`);
  return area;
}

function editNamed(id: string, all: readonly Edit[]): Edit {
  const edit = all.find((each) => each.id === id);
  if (edit === undefined)
    throw new UsageError(`--only: there is no edit "${id}". Its line may have changed.`);
  return edit;
}

function cpuTime(ms: number): string {
  return `${(ms / 1000).toFixed(1).padStart(5)} s CPU`;
}
