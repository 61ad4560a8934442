/** Thrown when a history event is invalid. */
export class EventError extends Error {}
