export interface Stored {
  /** The size of all databases of this origin. */
  readonly databaseBytes: number;
  /** The size of the traces of all tabs. */
  readonly traceBytes: number;
}

/** Chromium adds this field to the standard. */
interface Estimate extends StorageEstimate {
  readonly usageDetails?: { readonly indexedDB?: number };
}

/**
 * Returns the stored bytes. It adds up the trace files, because the browser's own figure for OPFS includes
 * reserved space.
 */
export async function storedBytes(): Promise<Stored> {
  const { usageDetails }: Estimate = await navigator.storage.estimate();
  if (usageDetails === undefined) throw new Error('This browser does not report the size of its databases.');
  const databaseBytes = usageDetails.indexedDB ?? 0;
  return { databaseBytes, traceBytes: await sizeOf(await navigator.storage.getDirectory()) };
}

async function sizeOf(directory: FileSystemDirectoryHandle): Promise<number> {
  let bytes = 0;
  for await (const entry of directory.values())
    bytes += entry.kind === 'file' ? (await entry.getFile()).size : await sizeOf(entry);
  return bytes;
}
