import { css } from 'lit';

export const boxStyles = css`
  .box {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 0.4em;
    block-size: 100%;
    min-block-size: 0;
    overflow: hidden;
    border: 1.5px dashed var(--edge);
    border-radius: 0.45em;
    font: 600 var(--stage-small, 0.87em) / 1.05 var(--mono);
    transition: background-color 250ms;
    /* The fill conveys state, so forced colours must not replace it. */
    forced-color-adjust: none;
  }
  .box.write {
    padding-inline: 0.2em;
  }
  .box bdi {
    /* A column allows this width per character, even if the font is enlarged. */
    letter-spacing: min(0px, 0.54 * var(--em) - 1ch);
    min-inline-size: 0;
    overflow: clip visible;
    text-overflow: ellipsis;
  }
  .box small {
    flex: none;
    font: 0.85em/1 var(--font);
  }
  .box.committed {
    border: 1.5px solid color-mix(in oklab, var(--edge) 45%, var(--tint));
    background-color: var(--tint);
  }
  .box.internal,
  .box.fold {
    font-weight: 400;
  }
  .box.worded {
    font-family: var(--font);
  }
  .box:is(.internal, .fold).committed {
    border-color: transparent;
    background-color: color-mix(in oklab, var(--tint) 60%, var(--surface));
  }
  .box.void bdi {
    text-decoration: line-through;
  }
  /* An entry that a crash would lose never looks like a stored one, even if its member counts it as committed. */
  .box.box.volatile {
    border: 1.5px dotted var(--doubt);
    background: repeating-linear-gradient(
      135deg,
      color-mix(in oklab, var(--doubt) 14%, var(--surface)) 0 0.3em,
      var(--surface) 0.3em 0.6em
    );
  }
  .legend,
  .legend > * {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.1em 0.35em;
  }
  .legend {
    flex: 1 1 20em;
    column-gap: 1em;
    font-size: 0.82em;
  }
  .legend .box {
    --term: 2;
    inline-size: 1.6em;
    block-size: 1.2em;
  }
  .box.none {
    border: 1px solid var(--line);
  }
`;
