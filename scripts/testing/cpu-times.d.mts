export function tableOf(records: string): string[];
