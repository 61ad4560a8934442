import type { Plugin } from 'rolldown';

export function trimClasses(closed?: string): Plugin;
