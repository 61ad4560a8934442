export class CpuMeter {
  constructor(records: string, measure?: () => number);
  charge(files: readonly string[]): void;
}
export function cpuMsOfBrowsers(): number;
