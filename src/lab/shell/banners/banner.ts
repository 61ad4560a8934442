import type { Action } from '../../common/action.ts';
import type { Words } from '../../texts/banners.ts';

/** A button of a banner. */
export interface BannerOffer {
  readonly label: string;
  readonly action: Action;
}

/** A state that needs an explanation. */
export interface Banner extends Words {
  readonly id: string;
  readonly level: 'info' | 'warning' | 'error';
  readonly action: BannerOffer | null;
  /** A fallback in case `action` does not help. */
  readonly otherwise?: BannerOffer;
  /** Whether the user can close the banner. By default, only banners without an action are closable. */
  readonly isClosable?: boolean;
  /** Whether the state is usually transient. If so, the banner appears only if the state persists. */
  readonly isPassing?: boolean;
}
