import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { JSONReport, JSONReportTestResult } from '@playwright/test/reporter';
import { findFreePort } from '../../support/free-port.ts';
import { expect, test } from './fixtures.ts';
import { runAsUser } from './user-command.ts';

/** Runs the project's Playwright tests with this machine's browser, on a free port. Returns the results by title. */
export async function runPlaywright(
  project: string,
  extension: string,
): Promise<Record<string, JSONReportTestResult>> {
  const port = await findFreePort();
  const { executablePath } = test.info().project.use.launchOptions ?? {};
  const use = { baseURL: `http://localhost:${port}/`, launchOptions: { executablePath } };
  await writeFile(
    join(project, 'here.config.js'),
    `import config from './playwright.config.${extension}';
    const webServer = { command: config.webServer.command + ' --port ${port}', port: ${port} };
    export default { ...config, workers: 1, use: ${JSON.stringify(use)}, webServer, reporter: [['json', { outputFile: 'report.json' }]] };`,
  );
  const { output } = await runAsUser(project, 'npm', 'run', 'test:e2e', '--', '-c', 'here.config.js');
  const { suites, errors } = JSON.parse(await readFile(join(project, 'report.json'), 'utf8')) as JSONReport;
  expect(errors, output).toEqual([]);
  const specs = suites.flatMap((suite) => suite.specs);
  return Object.fromEntries(
    specs.flatMap(({ title, tests }) => tests[0]?.results.map((result) => [title, result]) ?? []),
  );
}
