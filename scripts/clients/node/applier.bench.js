// Gives the whole archive to the original applier, as the baseline of scripts/bench.
import http from 'node:http';
import pg from 'pg';
import { criarAplicador } from '../testdata/aplicador.js';

const [database, provider] = process.argv.slice(2);
const inFlight = Number(process.argv[4]);
const pool = new pg.Pool({ connectionString: database, max: Math.min(inFlight, 16) });
const agent = new http.Agent({ keepAlive: true });

/**
 * Uses node:http, which costs less than fetch.
 * @param {object} content
 * @param {{ chaveIdempotencia: string }} options
 * @returns {Promise<unknown>}
 */
function notificarVendedor(content, { chaveIdempotencia }) {
  const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': chaveIdempotencia };
  return new Promise((resolve, reject) => {
    const request = http.request(provider, { method: 'POST', agent, headers }, (response) => {
      let body = '';
      response.on('data', (part) => (body += part)).on('error', reject);
      response.on('end', () => (response.statusCode === 200 ? resolve(JSON.parse(body)) : reject(new Error(body))));
    });
    request.on('error', reject).end(JSON.stringify(content));
  });
}

const { aplicar } = criarAplicador({
  pool,
  gateway: { notificarVendedor },
  execucaoId: 'bench',
  politica: { 'notificar-vendedor': { modo: 'aplicar', aoFalhar: 'manter' } },
});
const { rows } = await pool.query(
  'select id, tipo, pedido_id as "pedidoId", versao, payload from evento_arquivado order by posicao',
);
const events = rows.values();
await Promise.all(Array.from({ length: inFlight }, async () => {
  for (const event of events) await aplicar(event);
}));
agent.destroy();
await pool.end();
