import type { Locator, Page } from "playwright-core";

export const lessonColumn = (page: Page): Locator => page.getByRole("complementary", { name: "Lesson" });

/** Waits until the lesson shows a step, such as `Watch`. */
export function waitForStep(page: Page, step: string): Promise<void> {
  return lessonColumn(page)
    .getByText(new RegExp(`^Step \\d of \\d: ${step}$`))
    .waitFor();
}

/** Presses Next until the lesson shows a step. Skips the question on the way. */
export async function goToStep(page: Page, step: "Predict" | "Watch" | "Explain" | "Try"): Promise<void> {
  const column = lessonColumn(page);
  const progress = column.getByText(/^Step \d of \d: /);
  const skip = column.getByRole("button", { name: "Skip the question" });
  while (!(await progress.innerText()).endsWith(step))
    await ((await skip.count()) > 0 ? skip : column.getByRole("button", { name: /^Next: / })).click();
}

/** Goes to the question and submits a choice with a reason. */
export async function answerQuestion(
  page: Page,
  choice: string | RegExp,
  reason = "I think so",
): Promise<void> {
  await goToStep(page, "Predict");
  await page.getByRole("radio", { name: choice, exact: true }).check();
  await page.getByRole("textbox", { name: "Because" }).fill(reason);
  await page.getByRole("button", { name: "Next: Watch" }).click();
  await waitForStep(page, "Watch");
}

export async function chooseLessonOption(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name: "Lesson options" }).click();
  await page.getByRole("dialog", { name: "Lesson options" }).getByText(name).click();
}
