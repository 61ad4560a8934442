// Installs the package as its users do, from a tarball and from a git URL, for the tests in real tabs.
//
//   node scripts/testing/install-package.mjs
//
// Those tests run this script themselves. The script needs the npm registry. If the tests have no network, as in a network
// namespace, run the script before them. With TEST_TIER=gate, it installs only the tarball.

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { codeBlocksOf } from './code-blocks.mjs';
import { ROOT } from '../setup/setup.mjs';

const run = promisify(execFile);

/** Records the folder of the last installation, and the git tree that it was built from. */
const RECORD_FILE = join(ROOT, 'logs', 'installed-package.json');
/** The folder is outside the project. From a folder inside, npm would install into the project. */
const FOLDER_PREFIX = join(tmpdir(), 'tabraft-installed-');
const REPOSITORY = 'tabraft.git';

/**
 * Returns the paths of the tarball and its installation. Installs nothing if the project has not changed since
 * the last time.
 */
export async function installPackage() {
  const folder = await mkdtemp(FOLDER_PREFIX);
  try {
    const repository = join(folder, REPOSITORY);
    const state = await commitTo(repository);
    const last = existsSync(RECORD_FILE) ? JSON.parse(await readFile(RECORD_FILE, 'utf8')) : null;
    if (last?.state === state && existsSync(last.tarball)) {
      await rm(folder, { recursive: true });
      return last;
    }
    const tarball = await pack(repository, folder);
    const fromTarball = await install(tarball, join(folder, 'from-tarball'));
    const record = await save({ state, folder, tarball, fromTarball });
    if (last?.folder.startsWith(FOLDER_PREFIX)) await rm(last.folder, { recursive: true, force: true });
    return record;
  } catch (error) {
    await rm(folder, { recursive: true, force: true });
    throw explained(error);
  }
}

/** Like `installPackage`, with the installations that only the full tier needs. That from a git URL is a second build. */
export async function installAll() {
  const record = await installPackage();
  if (record.fromGit !== undefined) return record;
  const folder = await mkdtemp(join(record.folder, 'more-'));
  const steps = [
    install(`git+${pathToFileURL(join(record.folder, REPOSITORY)).href}`, join(folder, 'from-git')),
    installTutorial(record.tarball, join(folder, 'potluck')),
    installOlderTools(join(folder, 'older-tools')),
  ];
  const [fromGit, tutorial, olderTools] = await Promise.all(steps).catch((error) => {
    throw explained(error);
  });
  return save({ ...record, fromGit, tutorial, olderTools });
}

async function save(record) {
  await mkdir(dirname(RECORD_FILE), { recursive: true });
  await writeFile(RECORD_FILE, JSON.stringify(record, null, 2));
  return record;
}

function explained(error) {
  return new Error(
    `The package cannot be installed for its test. This needs git and the npm registry. If the tests have no network, run node scripts/testing/install-package.mjs before them.\n${error.stderr || error.message}`,
    { cause: error },
  );
}

/**
 * Commits the project's current files, committed or not, to a new repository with only this commit. Returns the tree.
 */
async function commitTo(repository) {
  const git = async (...args) => {
    const options = { cwd: ROOT, env: environment(/^GIT_/) };
    return (await run('git', ['--git-dir', repository, ...args], options)).stdout.trim();
  };
  await git('init', '--quiet', '--bare', '--initial-branch=main');
  await git('--work-tree', ROOT, 'add', '--all');
  const tree = await git('write-tree');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  await git('update-ref', 'refs/heads/main', await git(...author, 'commit-tree', tree, '-m', 'As it is'));
  return tree;
}

/** Packs a clone, because this builds the page, and other tests load the page that is built here. */
async function pack(repository, folder) {
  const project = join(folder, 'project');
  await run('git', ['clone', '--quiet', repository, project], { env: environment(/^GIT_/) });
  await symlink(join(ROOT, 'node_modules'), join(project, 'node_modules'), 'junction');
  const output = await npm(project, 'pack', '--json', '--pack-destination', folder);
  await rm(project, { recursive: true });
  const [{ filename }] = Object.values(JSON.parse(output.slice(output.search(/^[[{]/m))));
  return join(folder, filename);
}

async function install(source, folder) {
  await mkdir(folder);
  await npm(folder, 'install', '--no-audit', '--no-fund', '--prefer-offline', source);
  return folder;
}

async function installTutorial(tarball, folder) {
  const { code } = (await codeBlocksOf('docs/tutorial.md')).find(({ file }) => file === 'package.json');
  await cp(tarball, join(folder, basename(tarball)));
  await writeFile(join(folder, 'package.json'), code);
  await npm(folder, 'install', '--no-audit', '--no-fund', '--prefer-offline');
  return folder;
}

async function installOlderTools(folder) {
  await cp(join(ROOT, 'tests/fixtures/older-tools'), folder, { recursive: true });
  await npm(folder, 'ci', '--no-audit', '--no-fund', '--prefer-offline');
  return folder;
}

async function npm(cwd, ...args) {
  const env = {
    // `npm test` sets variables that would make this npm work on the project.
    ...environment(/^(?:INIT_CWD|npm_(?!config_)\w+|npm_config_(?:local_)?prefix)$/i),
    // Without a network, npm would retry for minutes. It passes these variables on to the npm that it starts for git.
    npm_config_fetch_retries: '1',
    npm_config_fetch_retry_mintimeout: '1000',
    npm_config_update_notifier: 'false',
  };
  const options = { cwd, env, shell: process.platform === 'win32', maxBuffer: 2 ** 26 };
  return (await run('npm', args, options)).stdout;
}

function environment(without) {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !without.test(name)));
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  try {
    const { folder } = await (process.env.TEST_TIER === 'gate' ? installPackage() : installAll());
    console.log(folder);
  } catch (error) {
    console.error(error.message);
    process.exitCode = 1;
  }
}
