export declare class UsageError extends Error {}
export declare const USAGE_STATUS: number;
export declare function reportUsageError(error: unknown, helpCommand: string): boolean;
