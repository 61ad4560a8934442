#!/usr/bin/env node
import { resolve } from 'node:path';
import { endWithNpmShell } from '../common/npm-shell.mjs';
import {
  changedCommandLine,
  commandLine,
  installedCommand,
  runCommand,
  type Subcommand,
} from '../common/start-options.ts';
import { reportUsageError, USAGE_STATUS, UsageError } from '../common/usage-error.mjs';
import { loadCheckout, PACKAGE_ASSETS, PAGE_DIR } from './home/package.ts';

// The `tabraft` command of the installed package: it runs a tool, or else the server. scripts/build-package.mjs builds
// lib/command.js from it.

interface Tool extends Subcommand {
  /** Loads and runs the tool, which reads `process.argv` and sets the exit code. */
  readonly run: () => Promise<unknown>;
}

const TOOLS: readonly Tool[] = [
  {
    name: 'check',
    about: 'check client histories for linearizability',
    run: () => import('./check.ts'),
  },
  {
    name: 'sim',
    about: 'run clusters with simulated time, network, disks and faults',
    run: async () => {
      const { NODE_WORKLOADS } = await import('../../sim/workloads.ts');
      await (await import('./sim.ts')).runSim(NODE_WORKLOADS);
    },
  },
  {
    name: 'client',
    about: 'run consistency tests on a cluster of real tabs; requires Playwright and Chromium',
    run: async () => (await import('./client.ts')).runClient(PACKAGE_ASSETS),
  },
  {
    name: 'monitor',
    about: "merge the traces of a cluster's nodes, and check Raft's invariants",
    run: async () => (await import('./monitor.ts')).runMonitor(PACKAGE_ASSETS),
  },
  {
    name: 'replay',
    about: "replay a node's recorded inputs and compare the effects",
    run: () => import('./replay.ts'),
  },
  {
    name: 'keep',
    about: "keep an app's rooms open, and back them up; requires Playwright and Chromium",
    run: () => import('../../rooms/keeper/commands/keep.ts'),
  },
];

const command = installedCommand(process.env);
const checkout = await loadCheckout();
const first = process.argv[2];
if (first === undefined || first.startsWith('-')) await runServer();
else await runTool(first);

async function runServer(): Promise<void> {
  endWithNpmShell('tabraft');
  await runCommand(
    command,
    async (options) => {
      if (options.appDir === null) await checkout?.buildPage();
      const { serve } = await import('../serve/main.ts');
      await serve({
        ...options,
        commandLine: (option) => changedCommandLine(command, process.argv.slice(2), option),
        distDir: PAGE_DIR,
        certificatesDir: resolve('.certificates'),
      });
    },
    TOOLS,
  );
}

async function runTool(name: string): Promise<void> {
  const tool = TOOLS.find((one) => one.name === name);
  if (tool === undefined) {
    const names = TOOLS.map((one) => one.name).join(', ');
    const error = new UsageError(`Unknown subcommand "${name}": expected one of ${names}`);
    reportUsageError(error, commandLine(command, '--help'));
    process.exitCode = USAGE_STATUS;
    return;
  }
  // Remove the subcommand, so that the tool sees the same arguments as when its npm script runs it.
  process.argv.splice(2, 1);
  await (checkout === null ? tool.run() : checkout.runTool(name));
}
