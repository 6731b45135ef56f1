-- What is done stays done, whatever a former owner says, unless a person takes back what a person said, or vouches
-- for an export that shows its failure.
create or replace function ESQUEMA.efeito_aplicado_desfeito() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
begin
    if old.estado = 'concluido' and old.desfecho = 'aplicado' and new.motivo = 'exportacao-retirada' then
        if current_user = (select pg_get_userbyid(proowner) from pg_proc
                where oid = 'ESQUEMA.semeadura_desfaz(text,text)'::regprocedure) then
            if exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = old.chave and o.tipo = 'semeadura'
                    and ESQUEMA.semeadura_retirada(replace(o.detalhe, 'it went out: record ', 'semeadura/'))) then
                return new;
            end if;
        end if;
        raise exception 'what an export has settled is taken back by semeadura_desfaz alone (%)', quote_literal(old.chave)
            using errcode = 'insufficient_privilege';
    end if;
    if old.estado = 'concluido' and new.motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido') then
        if exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = old.chave and o.tipo = 'falhou-depois')
           and current_user = (select pg_get_userbyid(proowner) from pg_proc
                               where oid = 'ESQUEMA.semeadura_reabre(bigint,json,jsonb)'::regprocedure) then
            return new;
        end if;
        raise exception 'what is done is called failed by semeadura_reabre alone (%)', quote_literal(old.chave)
            using errcode = 'insufficient_privilege';
    end if;
    if (old.estado = 'concluido' and old.desfecho in ('confirmado', 'descartado') and new.motivo is not null) is not true then
        return new;
    end if;
    if current_user = (select pg_get_userbyid(proowner) from pg_proc
                       where oid = 'ESQUEMA.efeito_desfaz(bigint,text,text)'::regprocedure)
       and exists (select from ESQUEMA.efeito_revisao r
                   where r.chave = old.chave and r.versao_vista = old.atualizado_em and r.decisao = 'desfazer') then
        return new;
    end if;
    raise exception 'what a person settled is taken back by efeito_desfaz alone (%)', quote_literal(old.chave)
        using errcode = 'insufficient_privilege';
end
$$;
