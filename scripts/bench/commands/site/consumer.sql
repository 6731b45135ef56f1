-- The consumer has written a wrong fee for one order in ten, and lost the last mail of one in five.
create view paid as
select *, (payload ->> 'cents')::int * 5 / 100 as fee, substr(pedido_id, 7)::bigint as number, id || ':mail' as chave
from evento_arquivado where tipo = 'Paid' and posicao > 0;
create view newest as select distinct on (number) * from paid order by number, versao desc;
insert into fees select number, fee + (number % 10 = 0)::int, versao from newest;
insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho, ao_falhar, resultado,
    conteudo, conteudo_hash, criado_em, atualizado_em, primeira_tentativa_em, tentativa_em)
select chave, id, 'mail', 'concluido', 'ao-vivo', 'aplicado', 'manter', jsonb_build_object('id', 'm_' || md5(id)),
    content::jsonb, sha256(content::bytea), ocorrido_em, ocorrido_em, ocorrido_em, ocorrido_em
from paid, format('{"fee":%s,"to":"%s"}', fee, payload ->> 'email') content
where posicao not in (select posicao from newest where number % 5 = 3);
analyze;
