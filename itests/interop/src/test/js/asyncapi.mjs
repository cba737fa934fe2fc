// Parses the AsyncAPI document in a file, and prints its errors and operations.
import { readFileSync } from 'node:fs';
import { Parser } from '@asyncapi/parser';

const { document, diagnostics } = await new Parser().parse(readFileSync(process.argv[2], 'utf8'));
const errors = diagnostics.filter(({ severity }) => severity === 0);
errors.forEach(({ path, message }) => console.log(`error at ${path.join('/')}: ${message}`));
document?.operations().all().forEach((operation) =>
  console.log(`${operation.action()} ${operation.channels().all()[0].address()}`));
process.exitCode = document && errors.length === 0 ? 0 : 1;
