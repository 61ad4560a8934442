import type { Stage, User } from './stage.ts';

export interface Condition {
  /** The users who have the trouble. Their guests share it. Defaults to the odd members. */
  readonly troubled?: (stage: Stage) => User[];
  /** The odd member is not there when the room forms. */
  readonly isOddLate?: boolean;
  /** Runs after the room has formed, and before the apps start. */
  readonly before?: (stage: Stage) => void | Promise<void>;
  /** Runs two seconds after the apps have started. */
  readonly during?: (stage: Stage) => void | Promise<void>;
}

/** A room removes a member after an hour of absence. */
const LONG_ABSENCE_MS = 65 * 60_000;

const creator = (stage: Stage): User[] => [stage.creator];
const guest = (stage: Stage): User[] => [stage.user('guest')];

function usePhones({ lines, oddUsers }: Stage, mbps: number): void {
  for (const { browser } of oddUsers) {
    lines.limitDownlink(browser, mbps);
    lines.limitUplink(browser, 0.5);
  }
}

async function sleepFor(stage: Stage, durationMs: number): Promise<void> {
  const { browser } = stage.user('odd');
  browser.sleep();
  await stage.sleep(durationMs);
  browser.wake();
}

async function arrive(stage: Stage): Promise<void> {
  await stage.sleep(1000);
  await stage.open(stage.user('odd'));
}

async function whileGuestIsOffline(stage: Stage, act?: (user: User) => Promise<void>): Promise<void> {
  const user = stage.user('guest');
  user.browser.isOffline = true;
  await stage.sleep(1000);
  await act?.(user);
  await stage.sleep(7000);
  user.browser.isOffline = false;
}

export const CONDITIONS = {
  calm: { troubled: () => [] },
  'slow-phone': { before: (stage) => usePhones(stage, 0.5) },
  throttled: { before: (stage) => usePhones(stage, 0.1) },
  distant: {
    before: (stage) => {
      stage.user('odd').browser.extraDelayMs = 150;
    },
  },
  'slow-leader': { troubled: creator, before: (stage) => stage.lines.limitUplink(stage.creator.browser, 2) },
  /** The odd member works from home, and all others share the office's uplink. */
  office: {
    before: ({ lines, users }) => {
      const inOffice = users.filter(({ role }) => role !== 'odd').map(({ browser }) => browser);
      lines.formOffice(inOffice, 1);
    },
  },
  stall: { during: (stage) => sleepFor(stage, 3000) },
  sleep: { during: (stage) => sleepFor(stage, 20_000) },
  reload: { during: (stage) => stage.reload(stage.user('odd')) },
  'leader-closes': { troubled: creator, during: (stage) => stage.close(stage.creator) },
  /** The leader closes, so that the majority needs a phone that may have fallen behind. */
  'phone-is-needed': {
    before: (stage) => usePhones(stage, 0.5),
    during: async (stage) => {
      await stage.sleep(3000);
      stage.close(stage.creator);
    },
  },
  join: { isOddLate: true, during: arrive },
  'phone-joins': { isOddLate: true, before: (stage) => usePhones(stage, 0.5), during: arrive },
  'long-absence': {
    before: async (stage) => {
      stage.close(stage.user('odd'));
      await stage.sleep(LONG_ABSENCE_MS);
      usePhones(stage, 0.5);
    },
    during: arrive,
  },
  'guest-offline': { troubled: guest, during: (stage) => whileGuestIsOffline(stage) },
  'guest-reloads-offline': {
    troubled: guest,
    during: (stage) => whileGuestIsOffline(stage, (user) => stage.reload(user)),
  },
} satisfies Record<string, Condition>;
