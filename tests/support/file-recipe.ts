import { createHash } from 'node:crypto';
import type { Cluster } from '../../src/rooms/library/index.ts';
import { play } from './play-block.ts';
import { recipeScript } from './recipes.ts';

const recipe = recipeScript('files.js');

/** A real `Blob` is read in real time, while virtual time runs on. This one is read at once. */
export class MemoryBlob {
  readonly bytes: Buffer;
  readonly type: string;

  constructor(parts: Uint8Array[], { type }: { type: string }) {
    this.bytes = Buffer.concat(parts);
    this.type = type;
  }

  get size(): number {
    return this.bytes.length;
  }

  arrayBuffer(): Promise<ArrayBuffer> {
    return Promise.resolve(new Uint8Array(this.bytes).buffer);
  }
}

interface Files {
  saveFile(name: string, blob: MemoryBlob): Promise<void>;
  loadFile(name: string): Promise<MemoryBlob | null>;
  deleteFile(name: string): Promise<unknown>;
}

const FILES = `(removeLeftovers(room).catch(console.warn), {
  saveFile: saveFile.bind(null, room),
  loadFile: loadFile.bind(null, room),
  deleteFile: deleteFile.bind(null, room),
})`;

/** Loads the recipe as a page does, which first removes leftover chunks. */
export const filesOf = ({ cluster }: { cluster: Cluster }): Promise<Files> =>
  play(recipe, { room: cluster, Blob: MemoryBlob }, FILES);

/** Random bytes, which the type determines. */
export function blobOf(type: string, sizeBytes: number): MemoryBlob {
  return new MemoryBlob([createHash('shake128', { outputLength: sizeBytes }).update(type).digest()], {
    type,
  });
}

/** Two blobs have the same summary only if they are equal. */
export function summaryOf(blob: MemoryBlob | null): string {
  if (blob === null) return 'no file';
  return `${blob.type}, ${blob.size} bytes, ${createHash('sha1').update(blob.bytes).digest('hex')}`;
}
