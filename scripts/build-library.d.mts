export function buildLibrary(outDir: string, options?: { minifyAll?: boolean }): Promise<void>;
