export const PEER_ALIASES: Record<string, string>;
