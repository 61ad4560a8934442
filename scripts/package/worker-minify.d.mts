import type { OutputOptions } from 'rolldown';

export const WORKER_MINIFY: NonNullable<OutputOptions['minify']>;
