export { absent } from '../../common/texts/format.ts';
