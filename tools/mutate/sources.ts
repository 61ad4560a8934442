import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';

/** What is new or changed in the working tree. */
export interface Changes {
  /** Deleted files are not among them. */
  readonly files: readonly string[];
  readonly isChanged: (file: string, line: number) => boolean;
}

/** The files of a checkout. Each is read once, so later changes of the working tree have no effect. */
export class Sources {
  readonly #texts = new Map<string, string>();

  constructor(readonly root: string) {}

  text(file: string): string {
    const path = resolve(this.root, file);
    const text = this.#texts.get(path) ?? readFileSync(path, 'utf8');
    this.#texts.set(path, text);
    return text;
  }

  /** The TypeScript files of a folder, or the file itself. All paths are relative to the root. */
  filesIn(path: string): string[] {
    if (statSync(join(this.root, path)).isFile()) return [path];
    return readdirSync(join(this.root, path), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts') && !name.endsWith('.d.ts'))
      .map((name) => `${path}/${name.replaceAll('\\', '/')}`)
      .sort();
  }

  /** Compares the working tree with the commit. Throws if git does not know it. */
  changedSince(commit: string): Changes {
    const git = (...args: string[]): string =>
      execFileSync('git', args, { cwd: this.root, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 28 });
    const untracked = new Set(git('ls-files', '--others', '--exclude-standard').split('\n'));
    const changed = new Set<string>();
    const files = new Set(untracked);
    let file = '';
    const diff = git(
      'diff',
      '--unified=0',
      '--no-prefix',
      '--no-color',
      '--relative',
      '--end-of-options',
      commit,
      '--',
    );
    for (const line of diff.split('\n')) {
      if (line.startsWith('+++ ')) file = line.slice('+++ '.length);
      const [, first, count = '1'] = /^@@ \S+ \+(\d+)(?:,(\d+))? @@/.exec(line) ?? [];
      if (first === undefined) continue;
      files.add(file);
      for (let at = 0; at < Number(count); at += 1) changed.add(`${file}:${Number(first) + at}`);
    }
    return {
      files: [...files].filter((name) => name !== '' && name !== '/dev/null').sort(),
      isChanged: (name, line) => untracked.has(name) || changed.has(`${name}:${line}`),
    };
  }
}
