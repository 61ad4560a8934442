import { readdir, readFile } from 'node:fs/promises';

/** One process of a browser, as Linux reports it. */
export interface ProcessUse {
  readonly pid: number;
  readonly parent: number;
  readonly isRenderer: boolean;
  readonly residentBytes: number;
  /** The resident memory without mapped files, which the system may evict at any time. */
  readonly anonymousBytes: number;
  /** User and system time since the process started. */
  readonly cpuMs: number;
}

/** The length of a clock tick, which is the same on all common Linux systems. */
const TICK_MS = 10;

/** Returns a process and all its descendants. Null: the system does not report them. */
export async function processesUnder(root: number): Promise<ProcessUse[] | null> {
  const names = await readdir('/proc').catch(() => null); // not Linux
  if (names === null) return null;
  const all = (await Promise.all(names.filter((name) => /^\d+$/.test(name)).map(describe))).filter(
    (use) => use !== null,
  );
  const own = new Set([root]);
  for (let size = -1; size !== own.size;) {
    size = own.size;
    for (const { pid, parent } of all) if (own.has(parent)) own.add(pid);
  }
  return all.filter(({ pid }) => own.has(pid));
}

/** Returns a process and all its descendants. Throws if the system does not report them. */
export async function reportedUnder(root: number): Promise<ProcessUse[]> {
  const processes = await processesUnder(root);
  if (processes === null) throw new Error('This benchmark reads /proc, which only Linux has.');
  return processes;
}

/** Returns the CPU time of a process and all its descendants so far. */
export async function cpuMsUnder(root: number): Promise<number> {
  return (await reportedUnder(root)).reduce((sum, { cpuMs }) => sum + cpuMs, 0);
}

/** Returns the descendants that can run a tab. */
export async function renderersUnder(root: number): Promise<ProcessUse[]> {
  return (await reportedUnder(root)).filter(({ isRenderer }) => isRenderer);
}

/** Returns the anonymous memory of a browser's tabs. */
export async function tabBytesUnder(root: number): Promise<number> {
  return (await renderersUnder(root)).reduce((sum, { anonymousBytes }) => sum + anonymousBytes, 0);
}

async function describe(name: string): Promise<ProcessUse | null> {
  try {
    const [command, stat, status] = await Promise.all(
      ['cmdline', 'stat', 'status'].map((file) => readFile(`/proc/${name}/${file}`, 'utf8')),
    );
    // Skips the command, which stands in parentheses and may contain any character. The state and the parent follow
    // (proc(5)).
    const fields = stat?.slice(stat.lastIndexOf(')') + 2).split(' ') ?? [];
    const residentKb = /^VmRSS:\s+(\d+)/m.exec(status ?? '')?.[1] ?? '0';
    const anonymousKb = /^RssAnon:\s+(\d+)/m.exec(status ?? '')?.[1] ?? '0';
    return {
      pid: Number(name),
      parent: Number(fields[1]),
      isRenderer: command?.includes('--type=renderer') ?? false,
      residentBytes: 1024 * Number(residentKb),
      anonymousBytes: 1024 * Number(anonymousKb),
      cpuMs: TICK_MS * (Number(fields[11]) + Number(fields[12])),
    };
  } catch {
    return null; // The process has ended meanwhile.
  }
}
