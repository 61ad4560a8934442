import type { Cluster } from '../../src/rooms/library/index.ts';
import { play } from './play-block.ts';
import { recipeScript } from './recipes.ts';

const recipe = recipeScript('ordered-list.js');

export interface ListRecipe {
  insertItem(id: string, text: string, nextId?: string): Promise<void>;
  moveItem(id: string, nextId?: string): Promise<void>;
  deleteItem(id: string): Promise<void>;
}

const LIST = `(showItems(room, show), {
  insertItem: insertItem.bind(null, room),
  moveItem: moveItem.bind(null, room),
  deleteItem: deleteItem.bind(null, room),
})`;

/** Loads the ordered list as a page does. */
export const openList = (room: Cluster, show: (items: { id: string; text: string }[]) => void) =>
  play<ListRecipe>(recipe, { room, show }, LIST);
