-- A consumer that runs the original statements gives a reservation back by deleting it. It may delete its own rows, but
-- not one that Reprise owns. A row that Reprise once attempted is kept: it is given back, and made old enough for the
-- consumer to retake it at once, as it could a deleted one. Only a withdrawal deletes such a row, if it never left and no
-- person has released it.
create or replace function ESQUEMA.efeito_aplicado_apagada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
begin
    -- The trigger efeito_aplicado_lembrado judges the row of a seed that is taken back.
    if old.estado <> 'reservado' and starts_with(old.execucao_id, 'semeadura/') and current_user = (
            select pg_get_userbyid(proowner) from pg_proc where oid = 'ESQUEMA.semeadura_desfaz(text,text)'::regprocedure) then
        if ESQUEMA.semeadura_retirada(old.execucao_id) then
            return old;
        end if;
    end if;
    if old.livre and not old.pode_ter_saido and not old.reenvio and current_user = (
            select pg_get_userbyid(proowner) from pg_proc
            where oid = 'ESQUEMA.efeito_retira(text,text[],text[])'::regprocedure) then
        if (select o.tipo from ESQUEMA.efeito_ocorrencia o where o.chave = old.chave order by o.id desc limit 1) = 'retirada' then
            return old;
        end if;
    end if;
    if old.dono is null and old.estado = 'reservado' then
        update ESQUEMA.efeito_aplicado
        set livre = true, atualizado_em = least(atualizado_em, clock_timestamp() - interval '6 minutes')
        where chave = old.chave;
    end if;
    return null;
end
$$;
