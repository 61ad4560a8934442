export { absent } from '../../model/texts/format.ts';
