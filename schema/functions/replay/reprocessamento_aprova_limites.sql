-- A second person who changes the limits approves the apply with them, if all else is as it was first approved.
create or replace function ESQUEMA.reprocessamento_aprova_limites() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
declare
    aprovado ESQUEMA.reprocessamento;
begin
    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then
        raise exception 'this function serves reprocessamento alone' using errcode = 'insufficient_privilege';
    end if;
    aprovado := new;
    aprovado.limites := (select s.limites from ESQUEMA.reprocessamento s where s.id = old.simulacao_id);
    if exists (select from ESQUEMA.efeito_revisao p
               where p.chave = old.id and p.decisao = 'aprovar' and p.revisor <> old.pedido_por
                 and p.nota = encode(ESQUEMA.reprocessamento_resumo(aprovado), 'hex')) then
        perform ESQUEMA.efeito_revisao_acrescenta(old.id, 'aprovar', coalesce(current_setting('reprise.origem', true), ''),
            encode(ESQUEMA.reprocessamento_resumo(new), 'hex'), false, old.estado, old.simulacao_id, old.atualizado_em);
    end if;
    return new;
end
$$;
revoke execute on function ESQUEMA.reprocessamento_aprova_limites() from public;
