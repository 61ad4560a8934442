import { readFileSync } from 'node:fs';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import type { PageConfig } from '../../../../src/shared/config/schema.ts';
import type { Raft } from '../../../../src/core/raft/state.ts';
import { SCENARIOS } from '../../../../src/harness/engine/catalog.ts';
import type { TestReport } from '../../../../src/lab/model/api.ts';
import type { Mutant } from '../../../../src/sim/common/mutant.ts';
import { NODE_MUTANTS } from '../../../../src/sim/mutants/node-mutants.ts';
import { installGlobals } from '../../../sim/page/globals.ts';
import { quietConfig, type LabTab } from '../../../sim/page/lab-tab.ts';
import { Lab } from '../../../sim/page/lab.ts';
import { STORY_BUGS } from '../../../support/story-bugs.ts';

let mutant: Partial<Mutant> | undefined;

vi.mock('../../../../src/instruments/trace/log/run-counter.ts', () => ({
  countRun: () => Promise.resolve(1),
}));
vi.mock('../../../../src/instruments/rules.ts', async (original) => ({
  ...(await original<object>()),
  raftRules: (raft: () => Raft) => {
    queueMicrotask(() => mutant?.prepare?.(raft()));
    return mutant?.rules?.(raft) ?? {};
  },
}));

/** `SCENARIO_SEEDS=50` runs more seeds. */
const SEEDS = Array.from({ length: Number(process.env['SCENARIO_SEEDS'] ?? 1) }, (_, at) => at + 1);

beforeAll(() => {
  for (const level of ['info', 'warn'] as const) vi.spyOn(console, level).mockImplementation(() => undefined);
  return installGlobals();
});
afterEach(() => {
  mutant = undefined;
});

function configOf(voters: number, enabled = true): PageConfig {
  const config = quietConfig(['A', 'B', 'C', 'D', 'E'].slice(0, voters));
  return { ...config, trace: { ...config.trace, enabled } };
}

type Body = (run: (name: string) => Promise<TestReport>, tab: LabTab, lab: Lab) => Promise<void>;

/** Opens the lab in simulated tabs, and runs tests from one of them. */
function inLab(seed: number, config: PageConfig, body: Body, tabs = config.servers.length): Promise<void> {
  return Lab.run(seed, async (lab) => {
    while (lab.tabs.length < tabs) await lab.open(config);
    await lab.time.sleep(1000);
    const tab = lab.pick(lab.tabs);
    await body((name) => tab.use(({ api }) => api.tests.run(name, { seed })), tab, lab);
    expect(await tab.use(({ api }) => api.faults.list())).toEqual([]);
  });
}

describe.each(SEEDS)('with seed %i', (seed) => {
  it.each([
    [3, 4],
    [5, 5],
  ])('correct Raft passes all scenarios with %i voters in %i tabs', (voters, tabs) =>
    inLab(
      seed,
      configOf(voters),
      async (run) => {
        for (const { name } of SCENARIOS) {
          const report = await run(name);
          expect(report.error, [name, ...report.steps].join('\n')).toBeUndefined();
          expect(report).toMatchObject({ passed: true, verdict: 'linearizable' });
          expect(report.steps.at(-1)).toBe(`traces: ${report.traceEvents} events, no violation`);
        }
      },
      tabs,
    ),
  );

  it('figure-8 appends its large entries over slow links', () =>
    inLab(seed, configOf(5), async (run, _tab, lab) => {
      vi.spyOn(lab.links.paths, 'arrivalBetween').mockImplementation(() => lab.time.now + 150);
      const { error, steps } = await run('figure-8');
      expect(error, steps.join('\n')).toBeUndefined();
    }));

  // That bug shows while the first tab is the only voter, and a page does not read so far back.
  const bugs = STORY_BUGS.filter(({ name }) => name !== 'own-write-not-awaited');
  it.each(bugs)('$test catches $name', ({ name, test, property }) => {
    mutant = NODE_MUTANTS.find((known) => known.name === name);
    return inLab(seed, configOf(name === 'counts-vote-twice' ? 4 : 3), async (run) => {
      const { error, passed, inconclusive, violations = [], steps } = await run(test);
      expect(error, steps.join('\n')).toMatch(new RegExp(`Violation of ${property} \\((§|Figure )\\d`));
      expect([passed, inconclusive]).toEqual([false, undefined]);
      expect(violations.map((violation) => violation.property)).toContain(property);
    });
  });
});

it('stale-candidate catches a vote that ignores the length of the log', () => {
  mutant = { rules: () => ({ isUpToDate: (candidate, own) => candidate.lastTerm >= own.lastTerm }) };
  return inLab(1, configOf(3), async (run) => {
    const { error, durationMs } = await run('stale-candidate');
    expect(error).toContain('Violation of leader completeness (§5.4)');
    // The run does not wait for its next step to time out.
    expect(durationMs).toBeLessThan(15_000);
  });
});

it('without traces, a scenario is inconclusive, and a regular test reports its skipped checks', () =>
  inLab(1, configOf(3, false), async (run) => {
    const error = 'The scenario could not be staged: it needs the trace of A, B, C.';
    expect(await run('figure-8')).toMatchObject({ passed: false, inconclusive: true, error });
    const report = await run('read-after-write');
    expect(report).toMatchObject({ passed: true, traceEvents: 0 });
    expect(report.steps).toContain('traces: unavailable, so no invariant was checked');
  }));

it('figure-8 can be cancelled while its traces do not arrive, and then deletes its keys', () =>
  inLab(1, configOf(3), async (run, tab, lab) => {
    const keys = async (): Promise<string[]> =>
      Object.keys((await tab.use(({ api }) => api.raft.states())).states);
    const running = run('figure-8');
    while ((await keys()).length === 0) await lab.time.sleep(20);
    await tab.use(({ api }) => Promise.resolve((api.trace.page = () => new Promise(() => undefined))));
    await lab.time.sleep(5000);
    const cancelledAt = lab.time.now;
    await tab.use(({ api }) => api.tests.cancel());
    expect(await running).toMatchObject({ cancelled: true });
    expect(lab.time.now - cancelledAt).toBeLessThan(5000);
    expect(await keys()).toEqual([]);
  }));

it('a scenario is inconclusive if its messages do not arrive', () =>
  inLab(1, configOf(3), async (run, tab) => {
    await tab.use(({ api }) => api.faults.set({ id: 'votes', kind: 'drop', messages: ['voteRequest'] }));
    expect(await run('competing-candidates')).toMatchObject({
      inconclusive: true,
      obstacles: [{ kind: 'rule' }],
    });
    await tab.use(({ api }) => api.faults.clear(['votes']));
  }));

it('figure-8 is inconclusive if the configuration rejects its large entries', () => {
  const config = configOf(3);
  return inLab(1, { ...config, limits: { ...config.limits, valueBytes: 1000 } }, async (run) => {
    const { inconclusive, error } = await run('figure-8');
    expect(error).toMatch(/^The scenario could not be staged: the leader did not append a write/);
    expect(inconclusive).toBe(true);
  });
});

it('each scenario is inconclusive if the user heals its faults', () =>
  inLab(1, configOf(3), async (run, tab, lab) => {
    for (const { name } of SCENARIOS) {
      const running = run(name);
      while ((await tab.use(({ api }) => api.faults.list())).length < 2) await lab.time.sleep(2);
      await tab.use(({ api }) => api.faults.clear());
      expect(await running).toMatchObject({ name, passed: false, inconclusive: true });
    }
  }));

it.each(STORY_BUGS)(
  'each patch of $name matches the source code exactly once',
  ({ file = 'rules.ts', edits }) => {
    const source = readFileSync(new URL(`../../../../src/core/raft/${file}`, import.meta.url), 'utf8');
    for (const original of Object.keys(edits)) expect(source.split(original)).toHaveLength(2);
  },
);
