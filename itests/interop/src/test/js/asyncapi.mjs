// Parses the AsyncAPI documents in some files, and prints their errors and operations.
import { readFileSync } from 'node:fs';
import { Parser } from '@asyncapi/parser';

const parser = new Parser();
for (const file of process.argv.slice(2)) {
  const { document, diagnostics } = await parser.parse(readFileSync(file, 'utf8'));
  const errors = diagnostics.filter(({ severity }) => severity === 0);
  errors.forEach(({ path, message }) => console.log(`error in ${file} at ${path.join('/')}: ${message}`));
  document?.operations().all().forEach((operation) =>
    console.log(`${operation.action()} ${operation.channels().all()[0].address()}`));
  if (!document || errors.length > 0) {
    process.exitCode = 1;
  }
}
