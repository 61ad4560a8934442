const STATES = {
  running: 'is running again',
  paused: 'was paused',
  stopped: 'stopped',
  asleep: 'went to sleep',
  gone: 'went offline',
};

export function became(name: string, state: keyof typeof STATES): string {
  return `${name} ${STATES[state]}.`;
}

export function isolation(name: string): string {
  return `isolation of ${name}`;
}

export function began(faults: readonly string[]): string {
  return `Fault injected: ${faults.join('; ')}.`;
}

export function ended(faults: readonly string[]): string {
  return `Fault healed: ${faults.join('; ')}.`;
}
