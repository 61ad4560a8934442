/** Returns the browser's storage estimate for this site, or an empty object in Safari 16, which lacks the API. */
export async function estimateStorage(): Promise<StorageEstimate> {
  const storage: Partial<StorageManager> = navigator.storage;
  return (await storage.estimate?.()) ?? {};
}
