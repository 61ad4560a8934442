import { writeFileSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { isAlgorithm, isBuiltIn } from '../../harness/cluster/algorithms.ts';
import type { TestReport } from '../../lab/model/api.ts';
import { formatHistory } from '../../instruments/check/history/history.ts';
import { endpointOf } from '../../harness/cluster/endpoint.ts';
import type { Algorithm } from '../../harness/cluster/api.ts';
import { countOf, endOf } from '../../harness/engine/report.ts';
import { runTest } from '../../harness/engine/runner.ts';
import { findTest, SCENARIOS, TESTS, whyUnfit } from '../../harness/engine/catalog.ts';
import { FAULT_KINDS } from '../../harness/engine/tests/faults.ts';
import type { TestProgress } from '../../harness/engine/test-run.ts';
import { PROGRESS_LIMIT_MS } from '../../harness/workloads/workload.ts';
import { shellOption } from '../../shared/text/shell.mjs';
import { DRIVEN_ACTIONS, DrivenCluster, ModuleHangs } from '../drive/driven-cluster.ts';
import { startServer, type RunningServer } from '../serve/http.ts';
import { whyNoAlgorithm } from '../serve/algorithm-file.ts';
import { readConfig } from '../serve/services.ts';
import { unreadConfigNotice } from '../serve/unread-config.ts';
import { NODE_DEFAULTS, type NodeConfig } from '../../shared/config/node-config.ts';
import { parseConfig } from '../../shared/config/schema.ts';
import { decodeText } from '../../shared/text/decode.ts';
import { jsonError } from '../../shared/text/json.ts';
import { plural } from '../../shared/text/plural.ts';
import { duration, integer, oneOf, parse, repeated } from '../common/flags.ts';
import { print, printError } from '../common/print.mjs';
import { HOME } from './home/checkout.ts';
import type { ToolAssets } from './home/home.ts';
import { LAB_URL, NodeLogs, ProgressLine } from './output.ts';
import { exitStatusOf, toolCommand, UsageError } from './usage.ts';

const FAULTS = FAULT_KINDS.map(({ name }) => name);

const DESCRIPTION =
  "Opens tabs in an installed browser, with a separate profile, and runs consistency tests on the cluster that they form. Without --url, it also serves the page. It needs Playwright and Chromium, and tries CHROMIUM_PATH, Playwright's browser and the system's, in that order. The browser's sandbox is disabled, with a warning, only for root or where it cannot start.";

const NOTES = `Tests:
${TESTS.map(({ name, about }) => `  ${name}:\n    ${about}`).join('\n')}

Files in the --log-dir:
  history-ALGORITHM-TEST-SEED.jsonl  the history of a test, for ${HOME.command('check')}
  NAME.log                           the console output of a node
  NAME.trace.jsonl                   the events of a node, for ${HOME.command('monitor')}
  NAME.recording.jsonl               the last inputs of a node's cores, for ${HOME.command('replay')};
                                     written only for nodes that are still running at the end
Each run first removes the previous run's node files.

WebRTC needs a network interface besides loopback (${HOME.doc('testing/consistency-tests.md')}).

Exit status: 0 all tests passed; 1 a test failed, or your algorithm hangs; 2 no verdict (a test was inconclusive,
the cluster did not form, Playwright or the browser is missing, or bad usage); 130 interrupted.`;

function commandOf(assets: ToolAssets) {
  return toolCommand('client', DESCRIPTION, NOTES)
    .option('--url <url>', `the address of a running server (${HOME.serverCommand})`, readUrl)
    .option(
      '--tabs <n>',
      'the number of tabs, from 1 to 9 (default: one per configured server)',
      integer(1, 9),
    )
    .option(
      '--algorithm <name>',
      `raft, abd, both, a .js or .ts file with your own algorithm, or custom for the one that the server at --url runs (${HOME.doc('own-algorithm.md')})`,
      'both',
    )
    .option(
      '--test <name>',
      'run only this test; may be repeated (default: all tests that the tabs can run, until one finds a safety violation or fails your own algorithm)',
      repeated(String),
    )
    .option(
      '--seed <n>',
      'the seed for the random choices of the tests (default: a random one), and the first seed of the simulation (default: 1)',
      integer(0, Number.MAX_SAFE_INTEGER),
    )
    .addOption(
      new Option('--duration <time>', 'how long the nemesis injects faults, such as 30s or 2m')
        .argParser(duration(1000, 3_600_000))
        .default(30_000, '30s'),
    )
    .option(
      '--fault <kind>',
      `a kind of fault for the nemesis; may be repeated (default: all): ${FAULTS.join(', ')}`,
      repeated(oneOf(FAULTS)),
    )
    .option(
      '--progress-limit <seconds>',
      'how long your algorithm may take wherever it must make progress',
      integer(1, 3600),
      PROGRESS_LIMIT_MS / 1000,
    )
    .addOption(
      new Option(
        '--config <file>',
        `the configuration of the server that it starts (default: ${basename(assets.configFile ?? 'the built-in one')})`,
      ).conflicts('url'),
    )
    .option('--log-dir <dir>', 'the directory for histories and logs', 'logs')
    .option('--json', `print one JSON object per test${HOME.aboutJson}; the steps then go to standard error`);
}

const ENDS = {
  passed: 'passed',
  failed: 'FAILED',
  inconclusive: 'inconclusive',
  cancelled: 'cancelled',
} as const;

const NO_VERDICT = 2;
const RESPONSE_TIMEOUT_MS = 10_000;

const interrupt = new AbortController();

/** Runs the command with the arguments of this process, and sets its exit code. */
export async function runClient(assets: ToolAssets): Promise<void> {
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => {
      // A second signal ends the process without healing the faults.
      if (interrupt.signal.aborted) process.exit(130);
      printError('Interrupted: healing the faults …');
      interrupt.abort();
    });
  // SIGHUP means that the terminal has closed. Exit explicitly, so that the exit handler kills the browser.
  process.on('SIGHUP', () => process.exit(129));
  process.exitCode = await exitStatusOf('client', () => main(assets), NO_VERDICT);
}

interface Options {
  readonly url: string | undefined;
  readonly tabs: number;
  /** The names of the configured servers. The cluster has no more voters than these. */
  readonly servers: readonly string[];
  readonly algorithms: readonly Algorithm[];
  /** The file with the user's algorithm. Null for the built-in ones, and for the one that `url` serves. */
  readonly module: string | null;
  /** The tests to run, or null for all tests that are possible with this number of tabs. */
  readonly tests: readonly string[] | null;
  readonly seed: number;
  readonly firstSimulatedSeed: number;
  readonly durationMs: number;
  /** The kinds of fault to inject. An empty list selects all kinds. */
  readonly faults: readonly string[];
  readonly progressLimitMs: number;
  readonly config: string | undefined;
  readonly logDir: string;
  readonly json: boolean;
}

interface Planned {
  readonly test: Exclude<ReturnType<typeof findTest>, string>;
  readonly algorithm: Algorithm;
}

async function main(assets: ToolAssets): Promise<number> {
  const flags = parse(commandOf(assets)).opts();
  const { url, config } = flags;
  const { algorithms, module } = await algorithmsOf(flags.algorithm, url);
  for (const name of flags.test ?? []) expectTest(name, algorithms);
  const configured = url === undefined ? serversIn(config ?? assets.configFile) : await serversAt(url);
  const servers = configured.map(({ name }) => name);
  return run(assets, {
    url,
    json: flags.json ?? false,
    algorithms,
    module,
    tests: flags.test ?? null,
    tabs: flags.tabs ?? servers.length,
    servers,
    seed: flags.seed ?? Math.floor(Math.random() * 1_000_000),
    firstSimulatedSeed: flags.seed ?? 1,
    durationMs: flags.duration,
    faults: flags.fault ?? [],
    progressLimitMs: 1000 * flags.progressLimit,
    config,
    logDir: flags.logDir,
  });
}

function readUrl(text: string): string {
  if (/^https?:\/\/[^#]+$/.test(text)) return text;
  throw new InvalidArgumentError('Expected http:// or https://, without a fragment.');
}

/** Reads the configured servers. This also checks the configuration before the page is built. */
function serversIn(file: string | null): NodeConfig['servers'] {
  const unread = unreadConfigNotice(file);
  if (unread !== null) printError(unread);
  const checked = readConfig(file);
  if (!checked.ok) throw new UsageError(`--config: ${checked.problems.join('; ')}`);
  return checked.config.servers;
}

/** Reads the servers that the page at `url` is configured with. */
async function serversAt(url: string): Promise<NodeConfig['servers']> {
  await expectServer(url);
  const response = await fetch(new URL('config.json', url), {
    signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS),
  });
  const text = await response
    .arrayBuffer()
    .then((bytes) => decodeText(new Uint8Array(bytes)))
    .catch(() => '');
  // A static host may have no such file, and may answer with a page instead. The page reports an invalid file itself.
  const checked = response.ok && jsonError(text) === null ? parseConfig(JSON.parse(text)) : null;
  return checked?.ok === true ? checked.config.servers : NODE_DEFAULTS.servers;
}

/** Says how the tabs differ from the configured servers, if they do. */
function mismatchOf({ tabs, servers }: Options): string | null {
  const configured = `The configuration has ${plural(servers.length, 'server')}`;
  if (tabs > servers.length) return `${configured}, so the other tabs are learners, which do not vote.`;
  return tabs < servers.length
    ? `${configured}, but --tabs ${tabs} leaves out ${servers.slice(tabs).join(', ')}.`
    : null;
}

async function algorithmsOf(
  text: string,
  url: string | undefined,
): Promise<Pick<Options, 'algorithms' | 'module'>> {
  if (text === 'both') return { algorithms: ['raft', 'abd'], module: null };
  if (isAlgorithm(text) && (isBuiltIn(text) || url !== undefined))
    return { algorithms: [text], module: null };
  if (extname(text) === '')
    throw new UsageError(`--algorithm: expected raft, abd, both or a .js or .ts file, received "${text}"`);
  if (url !== undefined)
    throw new UsageError(
      '--algorithm: with --url, give the file to that server, and use --algorithm custom here',
    );
  const problem = await whyNoAlgorithm(text);
  if (problem !== null) throw new UsageError(problem);
  return { algorithms: ['custom'], module: text };
}

/** The chosen tests, each with every algorithm that it supports. */
function planOf({ tests, algorithms, tabs, servers }: Options): Planned[] {
  if (tests === null) {
    const possible = TESTS.filter(({ voters }) => voters <= Math.min(tabs, servers.length));
    return possible.flatMap(({ name }) => plansOf(name, algorithms));
  }
  return tests.flatMap((name) => {
    const plans = plansOf(name, algorithms);
    const needs = plans[0]?.test.voters ?? 0;
    if (needs > servers.length)
      throw new UsageError(
        `--test: ${name} needs ${needs} voters, but the configuration has ${plural(servers.length, 'server')}`,
      );
    if (needs > tabs) throw new UsageError(`--tabs: ${name} needs at least ${needs}`);
    return plans;
  });
}

function expectTest(name: string, algorithms: readonly Algorithm[]): void {
  const found = algorithms.map((algorithm) => findTest(name, algorithm));
  if (found.every((test) => typeof test === 'string')) throw new UsageError(found[0]);
}

function plansOf(name: string, algorithms: readonly Algorithm[]): Planned[] {
  return algorithms.flatMap((algorithm): Planned[] => {
    const test = findTest(name, algorithm);
    return typeof test === 'string' ? [] : [{ test, algorithm }];
  });
}

async function run(assets: ToolAssets, options: Options): Promise<number> {
  const plan = planOf(options);
  const mismatch = mismatchOf(options);
  if (mismatch !== null) printError(mismatch);
  const executablePath = await assets.browser();
  const log = new NodeLogs(options.logDir);
  let server: RunningServer | null = null;
  let cluster: DrivenCluster | null = null;
  try {
    if (options.url === undefined) server = await serve(assets, options);
    const url = options.url ?? `http://localhost:${server?.port ?? 0}/`;
    log.clear();
    printError(`Opening ${plural(options.tabs, 'tab')} at ${url} …`);
    cluster = await DrivenCluster.open({
      executablePath,
      url,
      tabs: options.tabs,
      onNotice: (text) => printError(text),
      onLine: (name, line) => log.write(name, line),
      onTrace: (name, lines) => log.writeTrace(name, lines),
    });
    const reports = await runAll(options, cluster, plan);
    // Recordings hold only the inputs of Raft and ABD.
    const recordings = options.algorithms.every(isBuiltIn) ? await cluster.recordings() : [];
    for (const { name, text } of recordings) log.writeRecording(name, text);
    if (!options.json) summarize(reports);
    if (interrupt.signal.aborted) return 130;
    if (cluster.hang.aborted || reports.some((report) => endOf(report) === 'failed')) return 1;
    return reports.every(({ passed }) => passed) ? 0 : NO_VERDICT;
  } catch (error) {
    if (!(error instanceof ModuleHangs)) throw error;
    printError(error.message);
    return 1;
  } finally {
    await cluster?.close();
    await server?.close();
  }
}

/** Checks that the server answers, because a browser would report a missing one only after a long time. */
async function expectServer(url: string): Promise<void> {
  const problem = await fetch(url, { signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) }).then(
    ({ ok, status, statusText }) => (ok ? null : `it answered ${status} ${statusText}`),
    (error: unknown) => reasonOf(error),
  );
  if (problem !== null)
    throw new Error(`There is no page at ${url}: ${problem}. Is the server running (${HOME.serverCommand})?`);
}

/** The reason for a failed fetch, which is in its `cause`. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? error.cause.message : error.message;
}

async function serve(assets: ToolAssets, { config, module }: Options): Promise<RunningServer> {
  const configFile = config ?? assets.configFile;
  return startServer({
    port: 0,
    host: null,
    distDir: await assets.page(),
    configFile,
    algorithmFile: module,
  });
}

async function runAll(
  options: Options,
  cluster: DrivenCluster,
  plan: readonly Planned[],
): Promise<TestReport[]> {
  const isDefault = options.tests === null;
  const reports: TestReport[] = [];
  for (const [at, planned] of plan.entries()) {
    if (interrupt.signal.aborted || cluster.hang.aborted) break;
    const obstacle = isDefault ? await whySkipped(cluster, planned) : null;
    if (obstacle !== null) {
      printError(`Skipping ${planned.test.name}, because ${obstacle}.`);
      continue;
    }
    const report = await runOne(options, cluster, planned, `test ${at + 1} of ${plan.length}`);
    reports.push(report);
    if (!isDefault || endOf(report) !== 'failed' || at + 1 === plan.length) continue;
    if (!isBuiltIn(planned.algorithm)) {
      printError('Skipping the remaining tests. Choose others with --test.');
      break;
    }
    if (report.violations !== undefined) {
      printError('Skipping the remaining tests, because the violation may have corrupted the cluster.');
      break;
    }
  }
  return reports;
}

/** Returns why the default run leaves out a test, or null if it does not. */
async function whySkipped(cluster: DrivenCluster, { test, algorithm }: Planned): Promise<string | null> {
  if (SCENARIOS.some(({ name }) => name === test.name))
    return cluster.traces.eventCount === 0 ? 'tracing is off' : null;
  if (test.name === 'durability' && (await cluster.status()).isInMemory === true) return 'nothing is stored';
  if (isBuiltIn(algorithm)) return null;
  const status = await endpointOf(cluster, (await cluster.status()).name ?? '').custom.status();
  return status.outcome === 'ok' ? whyUnfit(test.name, status) : null;
}

async function runOne(
  options: Options,
  cluster: DrivenCluster,
  planned: Planned,
  place: string,
): Promise<TestReport> {
  const { tabs, servers, durationMs, faults, progressLimitMs, json, logDir } = options;
  const { test, algorithm } = planned;
  const tell = json ? printError : print;
  const progress = new ProgressLine();
  const seed = test.name === 'simulation' ? options.firstSimulatedSeed : options.seed;
  tell(`\n${test.name} (${options.module ?? algorithm}, seed ${seed})`);
  const settings = { algorithm, seed, durationMs, faults: [...faults], progressLimitMs };
  const signal = AbortSignal.any([interrupt.signal, cluster.hang]);
  const onStep = (text: string): void => {
    progress.clear();
    tell(`  ${text}`.trimEnd());
  };
  const onProgress = ({ fraction, text }: TestProgress): void =>
    progress.show(`  ${place}: ${Math.round(100 * fraction)} %, ${text}`);
  const { report, history } =
    test.name === 'simulation'
      ? { report: await cluster.simulate(settings, signal, onProgress), history: [] }
      : await runTest(
          // Wait for all configured voters, because a test needs fewer, and would start while the rest are learners.
          { name: test.name, voters: tabs < servers.length ? test.voters : servers.length },
          settings,
          {
            port: cluster,
            actions: DRIVEN_ACTIONS,
            traces: cluster.traces,
            addVoter: () => cluster.addVoter(),
            signal,
            onStep,
            onProgress,
          },
        );
  if (test.name === 'simulation') for (const step of report.steps) onStep(step);
  progress.clear();
  if (history.length > 0) {
    const file = join(logDir, `history-${algorithm}-${test.name}-${seed}.jsonl`);
    writeFileSync(file, formatHistory(history));
    tell(`  history: ${file}`);
  }
  if (json) print(JSON.stringify(report));
  if (report.passed) tell(`  passed in ${(report.durationMs / 1000).toFixed(1)} s`);
  else
    tell(`  ${ENDS[endOf(report)]}: ${report.error}\n  again: ${repeating(options, planned, report.seed)}`);
  if (report.link !== undefined) tell(`  in a lab with this --algorithm: ${LAB_URL}${report.link}`);
  return report;
}

/** The command that repeats a test. */
function repeating(
  { url, config, module, tabs, durationMs, faults, progressLimitMs }: Options,
  { test, algorithm }: Planned,
  seed: number,
): string {
  const limit = progressLimitMs === PROGRESS_LIMIT_MS ? [] : [`--progress-limit ${progressLimitMs / 1000}`];
  if (test.name === 'simulation' && module !== null)
    return HOME.command(
      'sim',
      [shellOption('--algorithm', module), `--from ${seed} --seeds 1`, ...limit].join(' '),
    );
  const args = [
    ...(url === undefined ? [] : [shellOption('--url', url)]),
    ...(config === undefined ? [] : [shellOption('--config', config)]),
    `--tabs ${tabs} ${shellOption('--algorithm', module ?? algorithm)} --test ${test.name} --seed ${seed}`,
    ...(test.name === 'nemesis'
      ? [`--duration ${durationMs / 1000}s`, ...faults.map((kind) => `--fault ${kind}`)]
      : []),
    ...limit,
  ];
  return HOME.command('client', args.join(' '));
}

function summarize(reports: readonly TestReport[]): void {
  print('');
  const ends = reports.map(endOf);
  const width = Math.max(...ends.map((end) => end.length));
  for (const report of reports) {
    const { name, algorithm, durationMs, verdict, violations } = report;
    const columns = [
      ENDS[endOf(report)].padEnd(width),
      algorithm.padEnd(4),
      name.padEnd(31),
      plural(countOf(report), 'operation').padStart(16),
      `${(durationMs / 1000).toFixed(1)} s`.padStart(8),
      violations === undefined
        ? (verdict ?? '')
        : `violates ${violations.map(({ property }) => property).join(', ')}`,
    ];
    print(columns.join('  ').trimEnd());
  }
  const named = [...new Set(['passed', 'failed', ...ends])];
  print(named.map((end) => `${ends.filter((other) => other === end).length} ${end}`).join(', '));
}
