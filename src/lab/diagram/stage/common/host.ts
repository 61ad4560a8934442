import type { LitElement } from 'lit';
import type { Algorithm } from '../../../model/api.ts';
import type { Moments } from '../../../playback/moments.ts';
import type { Playback } from '../../../playback/playback.ts';
import type { Picture, StageDetails } from '../../../model/view.ts';
import type { Flight } from '../../../playback/flights.ts';
import type { Size } from '../../layout/places.ts';

/** The interface that the stage exposes to its parts. See `Stage` for a description of each property. */
export interface StageHost extends LitElement {
  readonly view: Picture | null;
  readonly isFixed: boolean;
  readonly showsDetails: boolean;
  readonly algorithm: Algorithm | null;
  readonly self: string | null;
  readonly seats: number;
  readonly playback: Playback | null;
  readonly moments: Moments | null;
  readonly flights: readonly Flight[];
  readonly headline: string | null;
  readonly sentence: string;
  readonly shows: StageDetails | undefined;
  readonly saidIn: Picture | null;
  readonly room: Size;
}
