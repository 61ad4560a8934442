const STATES = {
  running: 'came back',
  paused: 'was paused',
  stopped: 'went down',
  asleep: 'fell asleep',
  gone: 'went out of reach',
};

export function became(name: string, state: keyof typeof STATES): string {
  return `${name} ${STATES[state]}.`;
}

export function isolation(name: string): string {
  return `the isolation of ${name}`;
}

export function began(faults: readonly string[]): string {
  return `A fault began: ${faults.join('; ')}.`;
}

export function ended(faults: readonly string[]): string {
  return `A fault ended: ${faults.join('; ')}.`;
}
