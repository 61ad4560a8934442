import {
  appendFileSync,
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { oneLine } from '../../shared/text/printable.mjs';
import { isNodeLog } from './trace-files.ts';

/** Writes the logs, events and inputs of each node to files with the node's name. */
export class NodeLogs {
  constructor(private readonly directory: string) {
    mkdirSync(directory, { recursive: true });
  }

  /**
   * Removes the files of an earlier cluster, which would otherwise be merged with those of this one. It leaves all
   * other files in the directory alone.
   */
  clear(): void {
    for (const name of readdirSync(this.directory)) {
      const file = join(this.directory, name);
      if (/\.(trace|recording)\.jsonl$/.test(name) || (name.endsWith('.log') && isNodeLog(file)))
        rmSync(file);
    }
  }

  write(name: string | null, line: string): void {
    appendFileSync(join(this.directory, `${name ?? 'joining'}.log`), `${line}\n`);
  }

  writeTrace(name: string, lines: string): void {
    appendFileSync(join(this.directory, `${name}.trace.jsonl`), lines);
  }

  writeRecording(name: string, text: string): void {
    writeFileSync(join(this.directory, `${name}.recording.jsonl`), text);
  }
}

const WRITE_LENGTH = 1 << 16;

/** A file that appears only when it is complete. Until then its text is in a `.part` file. */
export class AtomicFile {
  readonly #part: string;
  readonly #descriptor: number;
  #waiting: string[] = [];
  #length = 0;

  constructor(private readonly file: string) {
    this.#part = `${file}.part`;
    this.#descriptor = openSync(this.#part, 'w');
  }

  write(text: string): void {
    this.#waiting.push(text);
    this.#length += text.length;
    if (this.#length >= WRITE_LENGTH) this.#flush();
  }

  finish(): void {
    this.#flush();
    closeSync(this.#descriptor);
    renameSync(this.#part, this.file);
  }

  discard(): void {
    closeSync(this.#descriptor);
    rmSync(this.#part, { force: true });
  }

  #flush(): void {
    // Unlike `writeSync`, this continues after a short write, so a full disk makes it throw.
    writeFileSync(this.#descriptor, this.#waiting.join(''));
    this.#waiting = [];
    this.#length = 0;
  }
}

/**
 * Shows progress on standard error. A terminal has one line that is overwritten. Other outputs get a new line every few
 * seconds.
 */
export class ProgressLine {
  #shownAt = performance.now();

  show(text: string): void {
    const now = performance.now();
    const { isTTY, columns } = process.stderr;
    if (now - this.#shownAt < (isTTY ? 100 : 5000)) return;
    this.#shownAt = now;
    const line = oneLine(text);
    if (isTTY) process.stderr.write(`\r\x1b[K${line.slice(0, columns - 1)}`);
    else process.stderr.write(`${line}\n`);
  }

  clear(): void {
    if (process.stderr.isTTY) process.stderr.write('\r\x1b[K');
  }
}

/** The lab's default URL, used in printed links. The links also work with any other host that serves the lab. */
export const LAB_URL = 'http://localhost:5173/';
