import { cp, copyFile, mkdir, mkdtemp, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import nodeResolve from '@rollup/plugin-node-resolve';
import { build as esbuild } from 'esbuild';
import { rollup } from 'rollup';
import { build as vite } from 'vite';
import webpack from 'webpack';
import { createRequire } from 'node:module';
import { ROOT } from './fixtures.ts';

/** Resolves a module as the project would. From here, `tabraft` would be this checkout. */
const resolveIn = (project: string, name: string): string =>
  createRequire(join(project, 'package.json')).resolve(name);

/** The packages that an example finds beside tabraft. */
const PACKAGES = [
  'vite',
  '@vitejs',
  '@types/react',
  'react',
  'react-dom',
  'vue',
  'svelte',
  'lit',
  'zod',
  'lean-qr',
].concat(['vitest', 'jsdom', '@testing-library', '@playwright', 'playwright', '.bin']);

/**
 * Copies an example into a new project that has the installed package. Returns its folder. `reactFrom`: the project whose
 * React it gets.
 */
export async function placeExample(installation: string, name = 'seats', reactFrom = ROOT): Promise<string> {
  const project = await mkdtemp(join(installation, `${name}-`));
  await cp(join(ROOT, 'examples', name), project, {
    recursive: true,
    filter: (path) => !path.endsWith('node_modules'),
  });
  await cp(join(installation, 'node_modules/tabraft'), join(project, 'node_modules/tabraft'), {
    recursive: true,
  });
  await mkdir(join(project, 'node_modules/@types'));
  for (const each of PACKAGES)
    await symlink(
      join(each.startsWith('react') ? reactFrom : ROOT, 'node_modules', each),
      join(project, 'node_modules', each),
    );
  return project;
}

/** An app needs the second one only for members in OPFS. */
const WORKER_FILES = ['worker', 'worker-opfs'];

/** How the example is built for the web, by bundler: docs/frameworks.md shows the same. */
export const BUILDS: Readonly<Record<string, (project: string, out: string) => Promise<void>>> = {
  async Vite(project, out) {
    await vite({ root: project, logLevel: 'warn', build: { outDir: out } });
  },
  async webpack(project, out) {
    await buildWithWebpack(project, out);
    await copyPage(project, out);
  },
  async esbuild(project, out) {
    const entryPoints = ['main.js', ...WORKER_FILES.map((name) => resolveIn(project, `tabraft/${name}`))];
    await esbuild({
      absWorkingDir: project,
      entryPoints,
      entryNames: '[name]',
      outdir: out,
      bundle: true,
      format: 'esm',
    });
    await copyPage(project, out);
  },
  async Rollup(project, out) {
    const bundle = await rollup({
      input: join(project, 'main.js'),
      plugins: [nodeResolve({ browser: true })],
    });
    await bundle.write({ dir: out, format: 'es' });
    for (const name of WORKER_FILES)
      await copyFile(resolveIn(project, `tabraft/${name}`), join(out, `${name}.js`));
    await copyPage(project, out);
  },
  /** The page imports the library's own file. */
  async 'no bundler'(project, out) {
    await copyPage(project, out);
    for (const file of ['main.js', 'recovery.js', 'seats.js'])
      await copyFile(join(project, file), join(out, file));
    await cp(join(project, 'node_modules/tabraft/lib'), join(out, 'tabraft'), { recursive: true });
    const page = join(out, 'index.html');
    const map = '<script type="importmap">{ "imports": { "tabraft": "./tabraft/index.js" } }</script>';
    await writeFile(page, (await readFile(page, 'utf8')).replace('<script', `${map}\n    <script`));
  },
};

export async function buildWithWebpack(
  project: string,
  out: string,
  more: webpack.Configuration = {},
): Promise<void> {
  const stats = await new Promise<webpack.Stats | undefined>((resolve, reject) => {
    const options = { mode: 'production', context: project, entry: './main.js', ...more } as const;
    webpack({ ...options, output: { path: out, filename: 'main.js' } }, (error, result) =>
      error === null ? resolve(result) : reject(error),
    );
  });
  if (stats?.hasErrors() !== false) throw new Error(stats?.toString());
}

async function copyPage(project: string, out: string): Promise<void> {
  await mkdir(out, { recursive: true });
  for (const file of ['index.html', 'style.css']) await copyFile(join(project, file), join(out, file));
}
