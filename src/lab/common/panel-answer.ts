import { css, html, type TemplateResult } from 'lit';

/** A panel's opening summary, with optional detail. */
export function panelAnswer(sentence: string, detail = ''): TemplateResult {
  return html`<div class="answer number">
    <p class="sentence">${sentence}</p>
    <p class="small soft">${detail}</p>
  </div>`;
}

/** A heading for screen readers only. Sighted users see the name on the panel's tab. */
export function panelHeading(name: string): TemplateResult {
  return html`<h2 id="heading" class="hidden-text">${name}</h2>`;
}

export const answerStyles = css`
  section {
    position: relative;
  }
  /* Reserves space for a longer answer, to avoid a layout shift. */
  .answer {
    min-block-size: 3.125rem;
  }
  .answer .sentence {
    margin-block-end: 0.125rem;
    font-size: 1.125rem;
    font-weight: 650;
    line-height: 1.3;
    letter-spacing: -0.01em;
  }
  @media (max-width: 70rem) {
    .answer {
      min-block-size: 4.25rem;
    }
    .answer .sentence {
      font-size: 1rem;
    }
  }
`;
