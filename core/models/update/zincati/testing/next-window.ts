import { isOpen, secondOfWeek, type WeeklySchedule } from "../weekly.js";

const DAY_NAMES = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

/**
 * Describes the next window as the agent does. It ignores that the clock may be changed until then.
 */
export function describeNextWindow(schedule: WeeklySchedule, epochSeconds: number): string {
  const now = Math.floor(secondOfWeek(schedule, epochSeconds) / 60);
  const { windows, zoneName } = schedule;
  const next = isOpen(schedule, epochSeconds)
    ? now
    : (windows.find(({ start }) => start >= now) ?? windows[0])?.start;
  if (next === undefined) return "not found";
  const minute = String(next % 60).padStart(2, "0");
  const clock = `${Math.floor(next / 60) % 24}:${minute}`;
  const day = DAY_NAMES[Math.floor(next / (24 * 60))];
  return `at ${clock} on ${day} (${zoneName}), subject to time zone caveats.`;
}
