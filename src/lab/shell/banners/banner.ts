import type { Action } from '../../common/action.ts';
import type { Words } from '../texts/banners.ts';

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
  /** What helps if the action does not. */
  readonly otherwise?: BannerOffer;
  /** Whether a person may hide it. By default, only a banner without an action is closable. */
  readonly isClosable?: boolean;
  /** The state usually ends in a moment, so its banner shows only if it lasts. */
  readonly isPassing?: boolean;
}
