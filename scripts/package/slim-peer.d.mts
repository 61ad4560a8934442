import type { Plugin } from 'vite';

export function slimPeer(): Plugin;
