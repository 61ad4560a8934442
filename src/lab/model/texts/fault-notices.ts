const STATES = {
  running: 'is running again',
  paused: 'was paused',
  stopped: 'crashed',
  asleep: 'went to sleep',
  gone: 'went offline',
};

export function became(name: string, state: keyof typeof STATES): string {
  return `${name} ${STATES[state]}.`;
}

export function restarted(name: string): string {
  return `${name} restarted.`;
}

/** The names of faults other than presets, keyed by rule id prefix. */
export const sources: Readonly<Record<string, string>> = {
  hold: 'held',
  link: 'faulty link',
  'all-links': 'fault on all links',
  'split-vote': 'split vote',
  lesson: 'lesson fault',
  story: 'story fault',
  test: 'test fault',
};

export function rule(id: string): string {
  return `rule “${id}”`;
}

export function fault(name: string, rules: readonly string[]): string {
  return `${name} (${rules.join('; ')})`;
}

export function began(faults: readonly string[]): string {
  return `Fault injected: ${faults.join('; ')}.`;
}

export function ended(faults: readonly string[]): string {
  return `Fault healed: ${faults.join('; ')}.`;
}
