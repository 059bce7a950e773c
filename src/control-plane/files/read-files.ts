import { readFileSync, statSync } from 'node:fs';
import { normalize } from 'node:path';

import { withForeignPolicies } from '../apis/cluster-snapshot.js';
import { decodeText } from './decode-text.js';
import { FileReader } from './file-reader.js';
import { joinDocuments, unreadableFile, type FileReading } from './file-reading.js';
import { foldFiles, NO_FILES } from './fold-files.js';
import type { FilesState } from './files-state.js';
import type { FileProblem } from './file-problem.js';
import { NO_OBJECT } from './identify.js';
import { readDocument, skippedText } from './read-document.js';
import { splitDocuments } from './split-documents.js';
import { messageOf } from '../../shared/util/errors.js';

/** The path that stands for standard input. */
export const STANDARD_INPUT = '-';

const EPOCH = '1970-01-01T00:00:00Z';

/**
 * Reads everything under some paths once, for `validate` and `translate`. The order of the paths does not matter.
 * `standardInput` is the content of the path `-`.
 */
export function readFiles(
  paths: readonly string[],
  standardInput: Buffer = Buffer.alloc(0),
  read = readDocument,
): FilesState {
  const streams = paths.filter((path) => path === STANDARD_INPUT || isStream(path));
  const { files } = new FileReader(
    paths.filter((path) => !streams.includes(path)),
    { readDocument: read },
  ).read();
  const named = new Set(paths.map((path) => normalize(path)));
  const all = new Map(
    [...files].map(([file, reading]) => [file, named.has(file) ? reading : withoutOtherFormats(reading)]),
  );
  for (const path of streams)
    if (path === STANDARD_INPUT) all.set('standard input', readBytes('standard input', standardInput, read));
    else all.set(path, readStream(path, read));
  const state = foldFiles(NO_FILES, all, EPOCH);
  return { ...state, cluster: withForeignPolicies(state.cluster, state.foreignPolicies) };
}

/**
 * A folder may also hold the files of other programs. A running gateway does not skip them, because such a file may
 * be a ruined version of a policy that it serves.
 */
function withoutOtherFormats(reading: FileReading): FileReading {
  const skipped = reading.problems.filter(({ mayBeOfOtherProgram }) => mayBeOfOtherProgram);
  if (skipped.length === 0) return reading;
  const others = reading.problems.filter(({ line }) => !skipped.some((one) => one.line === line));
  const notes = skipped.map(({ file, line = 1, message, isEncrypted }): FileProblem => ({
    severity: 'note',
    file,
    line,
    path: '',
    message: skippedText(message),
    ...(isEncrypted && { isEncrypted }),
  }));
  return {
    ...reading,
    unclear: reading.unclear && others.some(({ severity }) => severity !== 'note'),
    foreign: [...reading.foreign, ...skipped.map(({ line = 1 }) => ({ kind: NO_OBJECT, line }))],
    problems: [...others, ...notes],
  };
}

/** Whether a path is a stream, such as `/dev/stdin` or the result of the shell's `<(kustomize build)`. */
function isStream(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats !== undefined && (stats.isFIFO() || stats.isCharacterDevice() || stats.isSocket());
}

function readStream(path: string, read: typeof readDocument): FileReading {
  try {
    return readBytes(path, readFileSync(path), read);
  } catch (error) {
    return unreadableFile(path, `cannot be read: ${messageOf(error)}`);
  }
}

function readBytes(name: string, bytes: Buffer, read: typeof readDocument): FileReading {
  const documents = splitDocuments(decodeText(bytes));
  return joinDocuments(
    name,
    documents.map(({ text, firstLine }) => ({ firstLine, reading: read(text) })),
  );
}
