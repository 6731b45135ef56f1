// Records one effect for every fiftieth event, by the client or by two plain statements.
import { createRequire } from 'node:module';

const folder = `${process.env.CLIENTS}/node`;
const { Pool } = createRequire(`${folder}/`)('pg');
const { Ledger } = await import(`${folder}/ledger.js`);
const pool = new Pool({ connectionString: process.env.REPRISE_DATABASE_URL });
const ledger = new Ledger(pool);
const side = process.argv[2];

for (let number = 0; number < Number(process.env.EVENTS) / 50; number++) {
  const eventId = `node-${side}-${number}`;
  const content = { to: `${number}@example.com` };
  if (side === 'client') {
    await ledger.once({ eventId, kind: 'push', content }, () => ({ id: number }));
  } else {
    await pool.query(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, conteudo)
      values ($1 || ':push', $1, 'push', 'reservado', 'ao-vivo', $2) on conflict do nothing`, [eventId, content]);
    await pool.query(`update efeito_aplicado set estado = 'concluido', resultado = $2 where chave = $1 || ':push'`,
      [eventId, { id: number }]);
  }
}
await pool.end();
