import type { Plugin } from 'rolldown';

export function slimComlink(): Plugin;
export function slimFflate(): Plugin;
