// The exports of `tabraft/signaling` (docs/signaling.md).

export { createSignalingServer, type SignalingServer } from './server.ts';
export type { RelayCounts, SignalingHealth, StunCounts } from './counts.ts';
export type { SignalingLimits, SignalingOptions } from './options.ts';
export type { HttpServer } from './upgrades.ts';
export type { RefusalCode } from './protocol.ts';
export { createTurnCredentials, type TurnCredentials } from './turn.ts';
