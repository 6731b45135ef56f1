// Compares the client with the original statements, in alternating rounds. BenchmarkNode runs it.
import { randomUUID } from 'node:crypto';
import pg from 'pg';
import { Ledger } from './ledger.js';

const [reserve, complete] = process.argv.slice(2);
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 16 });
const ledger = new Ledger(pool);
const [kind, answer, rounds, size] = ['notificar-vendedor', { recibo: 1 }, 21, 400];

async function original(id) {
  await pool.query(reserve, [`${id}:${kind}`, id, kind, 'ao-vivo', false]);
  await pool.query(complete, [`${id}:${kind}`, JSON.stringify(answer)]);
}

const client = (id) => ledger.once({ eventId: id, kind, content: { pedidoId: id, valorCentavos: 500 } }, () => answer);

function median(values) {
  return values.toSorted((a, b) => a - b)[values.length >> 1];
}

async function rate(send, workers) {
  const began = performance.now();
  await Promise.all(Array.from({ length: workers }, async () => {
    for (let i = 0; i < size / workers; i++) await send(randomUUID());
  }));
  return (1000 * size) / (performance.now() - began);
}

for (const workers of [1, 16]) {
  const pairs = [];
  while (pairs.length < rounds) pairs.push([await rate(original, workers), await rate(client, workers)]);
  const [theirs, ours] = [0, 1].map((i) => Math.round(median(pairs.map((pair) => pair[i]))));
  const ratio = median(pairs.map(([a, b]) => b / a)).toFixed(2);
  console.log(`${workers} in flight: original ${theirs}/s, client ${ours}/s, ratio ${ratio}`);
}
await pool.end();
