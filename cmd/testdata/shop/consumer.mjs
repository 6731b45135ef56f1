// The team's live consumer: it applies the events in a range of positions with the rules that are deployed now.
import pg from 'pg';
import { Ledger } from './ledger.js';
import { comissao, aviso } from './current/regras.mjs';

const [first, last] = process.argv.slice(2);
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const ledger = new Ledger(pool);
const { rows } = await pool.query('select * from evento_arquivado where posicao between $1 and $2 order by 1', [first, last]);
for (const evento of rows) {
  const valor = comissao(evento.payload);
  await pool.query(
    `insert into comissao (pedido_id, valor_centavos, versao_evento) values ($1, $2, $3)
     on conflict (pedido_id) do update set valor_centavos = $2, versao_evento = $3 where comissao.versao_evento <= $3`,
    [evento.pedido_id, valor, evento.versao],
  );
  const content = aviso(evento.pedido_id, valor);
  await ledger.once({ eventId: evento.id, kind: 'notificar-vendedor', content }, async ({ key, signal }) => {
    const request = { method: 'POST', headers: { 'Idempotency-Key': key }, body: JSON.stringify(content), signal };
    return (await fetch(process.env.PROVIDER_URL, request)).json();
  });
}
await pool.end();
