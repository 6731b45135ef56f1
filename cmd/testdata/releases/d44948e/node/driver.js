// The client under the control of the tests in Go: consumer_test.go describes the lines.
import { createInterface } from 'node:readline';
import pg from 'pg';
import { Ambiguous, Ledger, NotSent, Pending, Refused } from './ledger.js';

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const read = async () => JSON.parse((await lines.next()).value ?? process.exit());
const write = (value) => console.log(JSON.stringify(value));
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', console.error);
const ledger = new Ledger(pool);
const failures = { 'nao-enviado': NotSent, recusado: Refused, 'falha-ambigua': Ambiguous };

async function call(attempt) {
  write({ attempt });
  const { failure, reason, ...more } = await read();
  if (failure) throw new (reason ? failures[failure] : Error)(reason, more);
  return more.answer ?? undefined;
}

for (;;) {
  try {
    write({ status: (await ledger.once(await read(), call)).status });
  } catch (error) {
    write({ status: error instanceof Pending ? 'em-andamento' : (error.code ?? String(error)) });
  }
}
