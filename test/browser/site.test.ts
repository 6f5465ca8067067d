import { expect } from "vitest";
import { axeFindings, browserTest } from "./browser.ts";
import { chooseFiles } from "./run-page-steps.ts";

const file = (name: string, text: string): { name: string; mimeType: string; buffer: Buffer } => ({
  name,
  mimeType: "text/plain",
  buffer: Buffer.from(text),
});

browserTest("the old gallery URL redirects to Learn, where a lesson is one click away", async ({ visit }) => {
  const { page, problems } = await visit("#/gallery");
  await page.waitForURL(/#\/learn$/);
  await page
    .getByRole("link", { name: /^Start with lesson 1/ })
    .first()
    .click();
  await page.getByRole("heading", { level: 1, name: "What is a replica?" }).waitFor();
  expect(problems).toEqual([]);
});

browserTest("the pages of the site have no accessibility violations", async ({ visit }) => {
  const { page, problems } = await visit("#/learn");
  for (const [hash, title] of [
    ["#/learn", "Learn"],
    ["#/courses", "All courses"],
    ["#/exercises", "Exercises"],
    ["#/glossary/quorum", "Glossary"],
    ["#/build", "Build"],
    ["#/analyze", "Analyze"],
    ["#/teach", "Teach"],
    ["#/work", "My work"],
    ["#/docs", "Documentation"],
  ] as const) {
    await page.evaluate((to) => void (location.hash = to), hash);
    await page.getByRole("heading", { level: 1, name: title }).waitFor({ state: "attached" });
    expect(await axeFindings(page), hash).toEqual([]);
  }
  expect(problems).toEqual([]);
});

browserTest(
  "the search opens a section of the documentation, whose links stay in the app",
  async ({ visit }) => {
    const { page, problems } = await visit("#/teach");
    await page.getByRole("button", { name: "Search", exact: true }).click();
    await page.getByRole("combobox", { name: "Search" }).fill("host it or use it offline");
    await page.keyboard.press("Enter");
    await page.waitForURL(/#\/docs\/web-app\/host-it-or-use-it-offline$/);
    await page.waitForFunction(() => scrollY > 0);
    await page
      .getByRole("img", { name: /^The CAP lesson/ })
      .evaluate((image: HTMLImageElement) => image.decode());
    await page.getByRole("article").getByRole("link", { name: "embed code" }).click();
    await page.waitForURL(/#\/docs\/embedding$/);
    expect(problems).toEqual([]);
  },
);

browserTest(
  "rejects a spreadsheet in place, and offers the initial value that makes a history valid",
  async ({ visit }) => {
    const { page, problems } = await visit("#/build");
    await chooseFiles(page, file("sales.csv", "month,total\nMay,12\n"));
    await page.getByText(/“sales\.csv” is not in a format .* a recorded history/).waitFor();
    expect(new URL(page.url()).hash).toBe("#/build");

    const history =
      "{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value 0}\n" +
      "{:process 1 :type :invoke :f :write :value 1}\n{:process 1 :type :ok :f :write :value 1}\n";
    await chooseFiles(page, file("register.edn", history));
    const verdict = page.locator(".check-head");
    await verdict.getByText("Not linearizable").waitFor();
    await page.getByRole("button", { name: "Check with initial value 0" }).click();
    await verdict.getByText("Linearizable", { exact: true }).waitFor();
    expect(await page.getByLabel("Initial value").inputValue()).toBe("0");
    expect(problems).toEqual([]);
  },
);

browserTest("keeps a course draft across a reload, even if storage is full", async ({ openPage }) => {
  const { page } = await openPage("#/course");
  await page.getByRole("combobox", { name: "Add a lesson" }).selectOption("caches/stampede");
  await page.reload();
  await page.getByRole("link", { name: "Cache stampede" }).waitFor();
  await page.evaluate(() => {
    for (let size = 2 ** 23; size >= 1; size /= 2) {
      try {
        localStorage.setItem("filler", (localStorage.getItem("filler") ?? "") + "x".repeat(size));
      } catch {
        // Try a smaller piece.
      }
    }
  });
  await page.getByRole("textbox", { name: "Title", exact: true }).fill("Caching on Monday");
  await page.getByRole("button", { name: "Open My work" }).click();
  await page.getByRole("link", { name: "Caching on Monday (draft)" }).waitFor();
  await page.reload();
  await page.getByRole("link", { name: "Caching on Monday (draft)" }).waitFor();
  await page.evaluate(() => localStorage.removeItem("filler"));
});

browserTest("a tool is two clicks away on a phone", async ({ openPage }) => {
  const { page } = await openPage("#/glossary", { viewport: { width: 360, height: 740 } });
  const places = page.getByRole("navigation", { name: "Main" });
  await places.getByRole("link", { name: "Analyze" }).click();
  expect(await places.evaluate((nav) => nav.scrollWidth - nav.clientWidth)).toBe(0);
  expect(await axeFindings(page.getByRole("banner"))).toEqual([]);
  await page.getByRole("link", { name: "Check a history" }).click();
  await page.waitForURL(/#\/history/);
});

browserTest("saves the course draft when another course is edited", async ({ openPage }) => {
  const { page } = await openPage("#/course");
  const title = page.getByRole("textbox", { name: "Title", exact: true });
  const create = async (name: string): Promise<void> => {
    await page.getByRole("combobox", { name: "Add a lesson" }).selectOption("caches/stampede");
    await title.fill(name);
  };
  await create("First");
  await page.getByRole("button", { name: "Save and start another" }).click();
  await create("Second");
  await page.evaluate(() => (location.hash = "#/work"));
  await page.getByRole("button", { name: "Edit First" }).click();
  await expect.poll(() => title.inputValue()).toBe("First");
  await title.fill("Third");
  await page.evaluate(() => (location.hash = "#/work"));
  for (const name of ["First", "Second", "Third (draft)"])
    await page.getByRole("link", { name, exact: true }).waitFor();
});

browserTest(
  "rejects an empty or binary file that is dropped on a page, and opens a scenario",
  async ({ visit }) => {
    const { page, problems } = await visit("#/teach");
    const drop = (name: string, text: string): Promise<void> =>
      page.evaluate(
        (dropped) => {
          const dataTransfer = new DataTransfer();
          dataTransfer.items.add(new File([dropped.text], dropped.name));
          dispatchEvent(new DragEvent("drop", { dataTransfer }));
        },
        { name, text },
      );
    for (const [name, text] of [
      ["empty.txt", ""],
      ["photo.png", "\u0089PNG\r\n\u001a\n\0\0\0\rIHDR"],
    ] as const) {
      await drop(name, text);
      await page.getByText(new RegExp(`“${name}” is .* You can open a scenario`)).waitFor();
    }
    await drop("notes.txt", "lightcone: 2\ntitle: Dropped\ncluster: { program: raft }\nrun: { until: 1s }\n");
    await page.getByRole("heading", { level: 1, name: "Dropped" }).waitFor();
    expect(problems).toEqual([]);
  },
);
