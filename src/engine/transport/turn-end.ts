/** A task that runs at the end of an event-loop iteration. */
export interface TurnEndTask {
  /** Must not throw, because other tasks run after it. */
  atTurnEnd(): void;
}

let due: TurnEndTask[] = [];
let isEnding = false;
/** Something will call `endTurn`: an immediate, or the caller of `beginTurn`. */
let isEndAssured = false;

/**
 * Runs the task at the end of this event-loop iteration, after every socket that is readable now has been
 * read. A task scheduled during that phase still runs in the same iteration. Schedule a task at most once per
 * iteration.
 */
export function atTurnEnd(task: TurnEndTask): void {
  due.push(task);
  if (isEndAssured) return;
  isEndAssured = true;
  setImmediate(endTurn);
}

/** Whether the tasks are running now. Work that is deferred at this point would be delayed by a whole iteration. */
export function isTurnEnding(): boolean {
  return isEnding;
}

/** For a caller that handles sockets itself, and then calls `endTurn`. That saves an iteration of Node's event loop. */
export function beginTurn(): void {
  isEndAssured = true;
}

export function endTurn(): void {
  isEnding = true;
  isEndAssured = true;
  // More may be added meanwhile.
  for (const task of due) task.atTurnEnd();
  if (due.length > 0) due = [];
  isEnding = isEndAssured = false;
}
