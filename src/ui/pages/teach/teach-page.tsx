import type { ReactNode } from "react";
import { courses } from "virtual:gallery-details";
import { startWriting } from "../../run/state/lesson-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { goTo, visitNow } from "../../shared/navigation/url.ts";
import { toggleProjector, useTheme } from "../../shared/theme/theme-store.ts";
import { useSavedCourses } from "../../views/courses/course-storage.ts";
import { studies } from "../../views/scenario-list/entries.ts";
import { LessonOptions, useOwnLessons } from "../../views/scenario-list/lesson-options.tsx";
import { ScenarioChooser } from "../../views/scenario-list/scenario-options.tsx";
import { setShareOpen } from "../../views/share/share-store.ts";
import { SiteCard, SitePage, SiteSection } from "../../views/site/site-page.tsx";
import { OwnCourses } from "../courses/own-courses.tsx";
import { Options } from "../../shared/components/controls.tsx";

/** Lists the tools for preparing, giving and assessing a class. */
export function TeachPage(): ReactNode {
  const savedCourses = useSavedCourses((state) => state.courses);
  const own = useOwnLessons();
  // Editing and sharing continue the stored run, so that they do not create a second copy.
  const stored = own.map((one) => ({ ...one, hash: `#/saved/${one.id}?workspace=lesson` }));
  return (
    <SitePage
      place="teach"
      title="Teach"
      lead={
        <>
          No accounts and no server: you share links or files, and students send their answers as text. See
          the <a href="#/docs/teaching">teaching guide</a>.
        </>
      }
    >
      <SiteSection title="Prepare and present">
        <ul className="site-cards">
          <SiteCard
            title="Class link"
            description="Share a lesson as a link, and choose what students may see and change."
          >
            <ScenarioChooser
              tool="Class link"
              onChoose={(name) => openLesson(name, () => setShareOpen(true, true))}
            >
              <LessonOptions own={stored} />
            </ScenarioChooser>
          </SiteCard>
          <SiteCard
            title="Present a lesson"
            description="Projector mode has large type and works with a presentation remote."
          >
            <ScenarioChooser tool="Present" onChoose={present}>
              <LessonOptions own={own} />
            </ScenarioChooser>
          </SiteCard>
          <SiteCard
            title="Write a lesson"
            description="Start from a built-in lesson, and write your own text and question."
          >
            <ScenarioChooser tool="Write" onChoose={(name) => openLesson(name, startWriting)}>
              <LessonOptions own={stored} />
            </ScenarioChooser>
          </SiteCard>
          <SiteCard
            title="Trade-off study"
            description="Compare designs against requirements in class, and share the result or its decision record as a link."
          >
            <ScenarioChooser
              tool="Trade-off study"
              prompt="Choose a study"
              onChoose={(name) => goTo(`#/study/${name}`)}
            >
              <Options options={studies.map(({ name, title = name }) => [name, title])} />
            </ScenarioChooser>
          </SiteCard>
          <SiteCard
            title="Create a course"
            description="Arrange built-in lessons and your own into a lecture or a course, and share it as a link or a file."
            href="#/course"
          />
        </ul>
      </SiteSection>
      <SiteSection title="Assign and assess">
        <ul className="site-cards">
          <SiteCard
            title="Handout"
            description="Print a lesson or a course, with or without answers."
            href="#/handout/start-here"
          >
            <ScenarioChooser
              tool="Handout"
              prompt="Choose a course or lesson"
              onChoose={(name) => goTo(`#/handout/${name.replace("#/", "")}`)}
            >
              <optgroup label="Courses">
                <Options options={[...savedCourses, ...courses].map(({ name, title }) => [name, title])} />
              </optgroup>
              <LessonOptions own={own} />
            </ScenarioChooser>
          </SiteCard>
          <SiteCard
            title="Exam sheet"
            description="Generate questions on consistency models, with an answer key."
            href="#/exam"
          />
          <SiteCard
            title="Exercises"
            description="Students inject faults to expose a bug in a protocol."
            href="#/exercises"
          />
          <SiteCard
            title="Collect answers"
            description="Paste or drop your students' submissions to count their predictions."
            href="#/class"
          />
        </ul>
      </SiteSection>
      <OwnCourses />
    </SitePage>
  );
}

function present(name: string): void {
  if (!useTheme.getState().isProjector) toggleProjector();
  openLesson(name, () => {});
}

/** Opens a lesson, and calls `onOpen` once it is being simulated, unless the user has moved on. */
function openLesson(name: string, onOpen: () => void): void {
  const visit = visitNow().count + 1;
  const stop = useRun.subscribe(({ info, computedUs }) => {
    if (info === undefined || computedUs <= 0) return;
    stop();
    if (visitNow().count === visit) onOpen();
  });
  goTo(name.startsWith("#") ? name : `#/lesson/${name}`);
}
