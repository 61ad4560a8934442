export function buildLibrary(
  outDir: string,
  options?: { minifyAll?: boolean; alsoBuiltIn?: readonly string[] },
): Promise<void>;
