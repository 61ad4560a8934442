/** The browser's estimate of this site's storage. It is empty in Safari 16, which has none. */
export async function estimateStorage(): Promise<StorageEstimate> {
  const storage: Partial<StorageManager> = navigator.storage;
  return (await storage.estimate?.()) ?? {};
}
