export declare function buildTimeline(): Promise<{ script: string; style: string; moduleIds: string[] }>;
