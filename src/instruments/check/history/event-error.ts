/** An event has a wrong field. */
export class EventError extends Error {}
