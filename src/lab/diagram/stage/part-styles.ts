import { belowStyles } from './below/below-styles.ts';
import { clientStyles } from './client/client-styles.ts';
import { markStyles } from './common/mark-styles.ts';
import { tintStyles } from './common/tint-styles.ts';
import { handleStyles } from './menus/handles-styles.ts';
import { menuStyles } from './menus/menu-styles.ts';
import { boxStyles } from './rows/box-styles.ts';
import { cardFactsStyles } from './rows/card-facts-styles.ts';
import { rowStyles } from './rows/rows-styles.ts';
import { topStyles } from './top/top-styles.ts';
import { tokenStyles } from './traffic/tokens-styles.ts';

/** The stage appends these to its own styles, in this order. They use only space that it has already reserved. */
export const styles = [
  topStyles,
  clientStyles,
  cardFactsStyles,
  handleStyles,
  menuStyles,
  tintStyles,
  tokenStyles,
  rowStyles,
  boxStyles,
  markStyles,
  belowStyles,
];
