/** Requests to the API server at a time, where there are many to make. */
const WRITERS = 16;

/** The work for each number below `count`, some at a time. */
export async function inParallel(count: number, work: (nth: number) => Promise<void>): Promise<void> {
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: WRITERS }, writer));
}
