import { CircleCheckIcon } from "lucide-react";
import type { ReactNode } from "react";
import { thumbnails } from "virtual:thumbnails";
import { findCourse } from "../../views/courses/courses.ts";
import { CourseProgress } from "../courses/course-section.tsx";
import "./learn.css";

/** The lesson whose key figure stands for a course. Default: its first lesson. */
const COVERS: Readonly<Record<string, string>> = {
  "start-here": "consistency/follower-reads",
  consensus: "consensus/leader-partition",
  overload: "overload/metastable-failure",
  caches: "caches/stampede",
};

/** Shows a course with its thumbnail and the user's progress. */
export function CourseCard({ name }: { readonly name: string }): ReactNode {
  const course = findCourse(name);
  if (course === undefined) return null;
  return (
    <li className="learn-card">
      <a href={`#/courses/${name}`}>
        <Thumbnail name={COVERS[name] ?? course.steps[0]!.lesson} />
        <b>{course.title}</b>
      </a>
      <CourseProgress course={course} />
    </li>
  );
}

export function Thumbnail({ name }: { readonly name: string }): ReactNode {
  const url = thumbnails[name];
  if (url === undefined) return null;
  return (
    <span className="learn-thumbnail">
      <img src={url} alt="" loading="lazy" />
    </span>
  );
}

export function DoneMark(): ReactNode {
  return (
    <span className="done-mark">
      <CircleCheckIcon />
      done
    </span>
  );
}
