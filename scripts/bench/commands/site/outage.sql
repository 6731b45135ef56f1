-- An outage has left one refund in fifty uncertain. The provider's list shows that half of those have arrived.
create table refunds as
select n, 're_' || md5('r' || n) as id, 'ch_' || md5('c' || n) as charge, 100 + n % 9000 as cents,
    now() - interval '2 days' + n * interval '300 ms' as created, n % 50 = 25 as is_uncertain, n % 100 <> 25 as has_arrived
from generate_series(1, :events) n;
insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho, motivo, resultado, conteudo,
    criado_em, primeira_tentativa_em, tentativa_em, atualizado_em, quarentena_ate)
select 'r' || n || ':refund', 'r' || n, 'refund', case when is_uncertain then 'incerto' else 'concluido' end, 'ao-vivo',
    case when not is_uncertain then 'aplicado' end, case when is_uncertain then 'sem-resposta' end,
    case when not is_uncertain then jsonb_build_object('id', id) end, jsonb_build_object('charge', charge, 'cents', cents),
    created, created, created, created, created + interval '5 min'
from refunds;
analyze efeito_aplicado;
\copy (select id, charge, round(cents / 100.0, 2) as amount, date_trunc('second', created) as created, 'succeeded' as status from refunds where has_arrived) to refunds.csv csv header
