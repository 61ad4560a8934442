import { expect, type Locator, type Page } from '@playwright/test';

export const lesson = (page: Page): Locator => page.locator('tabraft-lesson');
/** The sentence that the reader looks at. */
export const sentence = (page: Page): Locator => lesson(page).getByRole('status', { name: 'Lesson' });
export const answers = (page: Page): Locator => lesson(page).getByRole('group', { name: 'Answers' });
export const next = (page: Page): Locator => lesson(page).getByRole('button', { name: 'Next', exact: true });

/** Presses whatever comes next, and tries one answer after the other, until the lesson is over. */
export async function goOn(page: Page): Promise<void> {
  const over = sentence(page).filter({ hasText: 'Lesson complete.' });
  // Not the one that begins the next lesson.
  const forward = lesson(page)
    .locator('.foot wa-button.next')
    .filter({ hasNotText: /^\s*(Next: |Repeat lesson)/ });
  for (;;) {
    await expect(over.or(forward).or(answers(page)).first()).toBeVisible();
    if (await over.isVisible()) return;
    const before = await sentence(page).innerText();
    if (!(await answers(page).isVisible())) {
      await forward.press('Enter');
      await expect(sentence(page)).not.toHaveText(before);
      continue;
    }
    for (const name of await answers(page).locator('wa-button').allInnerTexts()) {
      await answers(page).getByRole('button', { name, exact: true }).click();
      const wrong = lesson(page)
        .locator('.wrong')
        .filter({ hasText: `${name}: Not quite.` });
      const right = sentence(page).filter({ hasText: 'Correct.' });
      await expect(wrong.or(right)).toBeVisible();
      if (await right.isVisible()) break;
    }
  }
}
