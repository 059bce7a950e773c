/** A task that runs at the end of an event-loop iteration. */
export interface TurnEndTask {
  /** Must not throw, because other tasks run after it. */
  atTurnEnd(): void;
}

const due: TurnEndTask[] = [];
let isEnding = false;

/**
 * Runs the task at the end of this event-loop iteration, after every socket that is readable now has been
 * read. A task scheduled during that phase still runs in the same iteration. Schedule a task at most once per
 * iteration.
 */
export function atTurnEnd(task: TurnEndTask): void {
  if (due.push(task) === 1) setImmediate(endTurn);
}

/** Whether the tasks are running now. Work that is deferred at this point would be delayed by a whole iteration. */
export function isTurnEnding(): boolean {
  return isEnding;
}

function endTurn(): void {
  isEnding = true;
  // More may be added meanwhile.
  for (const task of due) task.atTurnEnd();
  due.length = 0;
  isEnding = false;
}
