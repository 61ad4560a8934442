// The exports of `tabraft/signaling` (docs/signaling.md).

export { createSignalingServer, type SignalingServer } from './server/server.ts';
export type { RelayCounts, SignalingHealth, StunCounts, TextCounts } from './server/counts.ts';
export type { SignalingLimits, SignalingOptions } from './options/options.ts';
export type { HttpServer } from './requests/upgrades.ts';
export type { RefusalCode } from './protocol/messages.ts';
export { createTurnCredentials, type TurnCredentials } from './options/turn.ts';
