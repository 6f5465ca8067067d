import { useEffect, useState, type ReactNode } from "react";
import { studies } from "../../views/scenario-list/entries.ts";
import { LessonOptions, useOwnLessons } from "../../views/scenario-list/lesson-options.tsx";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { useAsync } from "../../shared/browser/use-async.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { isFile, linkTo, replaceUrl } from "../../shared/navigation/url.ts";
import {
  LinkButton,
  Options,
  OutlineButton,
  Select,
  TextButton,
  TextInput,
} from "../../shared/components/controls.tsx";
import { EMPTY_COURSE, saveCourse, useCourseDraft } from "../../views/courses/course-storage.ts";
import {
  parseCourseFile,
  unpackCourse,
  courseHash,
  serializeCourse,
} from "../../views/courses/course-file.ts";
import { CourseSection } from "./course-section.tsx";
import { START_COURSE, type Course, type CourseStep } from "../../views/courses/courses.ts";
import "./course-page.css";

/** Shows the course in a link, or edits a course and exports it as a link or a file. */
export function CoursePage({ packed, isEditing }: { packed: string; isEditing?: boolean }): ReactNode {
  const draft = useCourseDraft((state) => state.course);
  const [course, showCourse] = useState(packed === "" ? draft : EMPTY_COURSE);
  const setCourse = (edited: Omit<Course, "name">): void => {
    // There is only one draft, so editing another course moves the draft to the saved courses.
    const replaced = parseCourseFile(serializeCourse({ ...draft, title: draft.title.trim() || "Untitled" }));
    if (course !== draft && replaced.ok) saveCourse(replaced.value);
    showCourse(edited);
    useCourseDraft.setState({ course: edited });
    // A reload must show the draft, not the course that the link contained.
    replaceUrl("#/course", {});
  };
  const [problem, setProblem] = useState("");
  useEffect(() => {
    if (packed === "") return;
    void unpackCourse(packed).then((read) => {
      if (!read.ok) return setProblem(read.error);
      saveCourse(read.value);
      showCourse(read.value);
    });
  }, [packed]);
  const { steps } = course;
  const setSteps = (changed: readonly CourseStep[]): void => setCourse({ ...course, steps: changed });
  const validated = parseCourseFile(serializeCourse(course));
  const save = (): void => void (validated.ok && saveCourse(validated.value));
  const hash = useAsync(course, courseHash);
  if (packed !== "" && isEditing !== true && problem === "")
    return (
      <>
        <SiteHeader place="learn" />
        <main className="course-page page narrow">
          <h1 className="visually-hidden">Course</h1>
          {validated.ok && <CourseSection course={validated.value} />}
          <a className="second" href={`#/course/${packed}?edit`}>
            Edit a copy
          </a>
        </main>
      </>
    );
  return (
    <>
      <SiteHeader place="teach" />
      <main className="course-page fields page narrow">
        <h1 className="visually-hidden">Course</h1>
        {problem !== "" && (
          <p role="alert">
            This course cannot be read: {problem}. Ask its author for a new link, or create a course below.
          </p>
        )}
        {validated.ok && (
          // Every link in the preview leads to a page that looks the course up among the saved ones.
          <div onClickCapture={save} onAuxClickCapture={save} onContextMenuCapture={save}>
            <CourseSection course={validated.value} />
          </div>
        )}
        <h2>{packed === "" ? "Create a course" : "Edit course"}</h2>
        <label>
          Title{" "}
          <TextInput
            value={course.title}
            maxLength={100}
            onChange={(title) => setCourse({ ...course, title })}
          />
        </label>
        {course.title.trim() === "" && <p role="alert">A course needs a title.</p>}
        <ol className="course-steps">
          {steps.map((step, index) => (
            <li key={step.lesson}>
              <StepEditor
                step={step}
                isFirst={index === 0}
                onChange={(changed) => setSteps(steps.with(index, changed))}
                onUp={() => setSteps(steps.with(index - 1, step).with(index, steps[index - 1]!))}
                onRemove={() => setSteps(steps.toSpliced(index, 1))}
              />
            </li>
          ))}
        </ol>
        <AddLesson
          steps={steps}
          onAdd={(lesson, title) => {
            if (steps.every((step) => step.lesson !== lesson)) setSteps([...steps, { lesson, title }]);
          }}
        />
        {steps.length === 0 && START_COURSE !== undefined && (
          <TextButton onClick={() => setCourse({ ...course, steps: START_COURSE?.steps ?? [] })}>
            Start with the lessons of “{START_COURSE.title}”
          </TextButton>
        )}
        {!validated.ok && steps.length > 0 && course.title.trim() !== "" && (
          <p role="alert">This course cannot be shared: {validated.error}.</p>
        )}
        {validated.ok && (
          <p className="actions">
            {!isFile() && (
              <CopyButton
                className="primary"
                text={hash === undefined ? "" : linkTo(hash)}
                itemName="the link to this course"
              >
                Copy link
              </CopyButton>
            )}
            <DownloadButton className="outline" text={serializeCourse(course)} fileName="course.yaml">
              Download file
            </DownloadButton>
            <LinkButton href={hash?.replace("#/", "#/handout/")} onClick={save}>
              Handout
            </LinkButton>
            <TextButton
              onClick={() => {
                save();
                setCourse(EMPTY_COURSE);
                announce("Saved in My work");
              }}
            >
              Save and start another
            </TextButton>
          </p>
        )}
      </main>
    </>
  );
}

interface StepProps {
  readonly step: CourseStep;
  readonly isFirst: boolean;
  readonly onChange: (step: CourseStep) => void;
  readonly onUp: () => void;
  readonly onRemove: () => void;
}

function StepEditor({ step, isFirst, onChange, onUp, onRemove }: StepProps): ReactNode {
  const title = step.title ?? findScenario(step.lesson)?.title ?? step.lesson;
  return (
    <>
      <b>{title}</b>
      <span>
        {!isFirst && (
          <TextButton aria-label={`${title}: earlier`} onClick={onUp}>
            Earlier
          </TextButton>
        )}{" "}
        <TextButton aria-label={`${title}: remove`} onClick={onRemove}>
          Remove
        </TextButton>
      </span>
      {!isFirst && (
        <TextInput
          aria-label={`${title}: why it comes here`}
          spellCheck
          maxLength={1_000}
          placeholder="Why it follows the previous lesson"
          value={step.because ?? ""}
          onChange={(value) => onChange({ ...step, because: value.trim() === "" ? undefined : value })}
        />
      )}
    </>
  );
}

const STUDY_OPTIONS = studies.map(({ name, title = name }) => [`#/study/${name}`, title] as const);

interface AddLessonProps {
  readonly steps: readonly CourseStep[];
  readonly onAdd: (lesson: string, title?: string) => void;
}

/** Adds a lesson or study from the gallery, or any lesson, run, report or study by its link. */
function AddLesson({ steps, onAdd }: AddLessonProps): ReactNode {
  const { link, title } = useCourseDraft();
  const own = useOwnLessons();
  const lessonHash = /#\/(?:x|run|lesson|study)\/.+$/.exec(link.trim())?.[0];
  const problem =
    lessonHash === undefined
      ? "This is not a link to a lesson, run, report or study. Open one, and copy the link from Share."
      : steps.some(({ lesson }) => lesson === lessonHash)
        ? "This link is in the course."
        : title.trim() === ""
          ? "Enter a title for this step."
          : undefined;
  const titles = new Map<string, string>([
    ...STUDY_OPTIONS,
    ...own.map((one) => [one.hash, one.title] as const),
  ]);
  return (
    <div className="course-add">
      <Select aria-label="Add a lesson" value="" onChange={(name) => onAdd(name, titles.get(name))}>
        <option value="">Add a lesson…</option>
        <LessonOptions own={own} />
        <optgroup label="Trade-off studies">
          <Options options={STUDY_OPTIONS} />
        </optgroup>
      </Select>
      <details>
        <summary>Add a lesson of your own</summary>
        <label>
          Lesson link{" "}
          <TextInput value={link} onChange={(value) => useCourseDraft.setState({ link: value })} />
        </label>
        <label>
          Lesson title{" "}
          <TextInput value={title} onChange={(value) => useCourseDraft.setState({ title: value })} />
        </label>
        <OutlineButton disabled={problem !== undefined} onClick={() => onAdd(lessonHash!, title.trim())}>
          Add it
        </OutlineButton>{" "}
        <output className="second">{link.trim() !== "" && problem}</output>
      </details>
    </div>
  );
}
