import { basename, dirname } from 'node:path';

interface Inode {
  content: Buffer;
  synced: Buffer;
}

const EMPTY = Buffer.alloc(0);

function failure(code: string): Error {
  return Object.assign(new Error(code), { code });
}

/** A file system whose crashes are the worst case for data: deletions last, and whatever was not synced is lost. */
export class MemoryFiles {
  /** The one that `FS_PROMISES` uses. */
  static mounted = new MemoryFiles();
  onStep: (name: string) => void = () => undefined;
  /** Paths that start with this have no space. */
  fullFolder: string | null = null;
  /** After a crash, no call returns, so that the crashed process stays dead. */
  isDown = false;
  #inodes = new Map<string, Inode>();
  readonly #durable = new Map<string, Inode>();

  constructor(texts: ReadonlyMap<string, string> = new Map()) {
    for (const [path, text] of texts)
      this.#durable.set(path, { content: Buffer.from(text), synced: Buffer.from(text) });
    this.#inodes = new Map(this.#durable);
  }

  get texts(): Map<string, string> {
    return new Map([...this.#inodes].map(([path, { content }]) => [path, content.toString()]));
  }

  crash(): void {
    this.isDown = true;
    this.#inodes = new Map(this.#durable);
    for (const inode of this.#inodes.values()) inode.content = inode.synced;
  }

  readFile(path: string): Promise<Buffer> {
    return this.#call(() => this.#find(path).content);
  }

  readdir(folder: string): Promise<string[]> {
    return this.#call(() => this.#pathsIn(folder).map((path) => basename(path)));
  }

  rm(path: string): Promise<void> {
    if (this.#inodes.has(path)) this.onStep(`delete ${path}`);
    return this.#call(() => {
      this.#inodes.delete(path);
      this.#durable.delete(path);
    });
  }

  rename(from: string, to: string): Promise<void> {
    return this.#write('rename', from, () => {
      this.#inodes.set(to, this.#find(from));
      this.#inodes.delete(from);
    });
  }

  async open(path: string, flags: string) {
    if (flags === 'wx')
      await this.#write('create', path, () => this.#inodes.set(path, { content: EMPTY, synced: EMPTY }));
    return {
      read: (buffer: Buffer, offset: number, length: number, position: number) =>
        this.#call(() => ({
          buffer,
          bytesRead: this.#find(path)
            .content.subarray(position, position + length)
            .copy(buffer, offset),
        })),
      writeFile: (content: string | Uint8Array) =>
        this.#write('write', path, () => (this.#find(path).content = Buffer.from(content))),
      sync: () => this.#write('sync', path, () => this.#sync(path)),
      close: () => Promise.resolve(),
    };
  }

  #sync(path: string): void {
    const inode = this.#inodes.get(path);
    if (inode !== undefined) inode.synced = inode.content;
    for (const child of this.#pathsIn(path)) this.#durable.set(child, this.#find(child));
  }

  #pathsIn(folder: string): string[] {
    return [...this.#inodes.keys()].filter((path) => dirname(path) === folder);
  }

  #find(path: string): Inode {
    const inode = this.#inodes.get(path);
    if (inode === undefined) throw failure('ENOENT');
    return inode;
  }

  #write(name: string, path: string, effect: () => unknown): Promise<void> {
    this.onStep(`${name} ${path}`);
    return this.#call(() => {
      if (this.fullFolder !== null && path.startsWith(this.fullFolder)) throw failure('ENOSPC');
      effect();
    });
  }

  #call<T>(effect: () => T): Promise<T> {
    return new Promise((resolve) => {
      if (!this.isDown) resolve(effect());
    });
  }
}

/** Replaces the parts of `node:fs/promises` that a keeper uses. */
export const FS_PROMISES = {
  mkdir: () => Promise.resolve(),
  realpath: (path: string) => Promise.resolve(path),
  open: (path: string, flags: string) => MemoryFiles.mounted.open(path, flags),
  readdir: (folder: string) => MemoryFiles.mounted.readdir(folder),
  rename: (from: string, to: string) => MemoryFiles.mounted.rename(from, to),
  rm: (path: string) => MemoryFiles.mounted.rm(path),
  async readFile(path: string, encoding?: BufferEncoding) {
    const content = await MemoryFiles.mounted.readFile(path);
    return encoding === undefined ? content : content.toString(encoding);
  },
};
