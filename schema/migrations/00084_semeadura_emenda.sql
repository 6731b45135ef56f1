-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/seed/semeadura_emenda.sql
create or replace function ESQUEMA.semeadura_emenda(p_registro bigint, p_chaves text[], p_conteudos text[], p_corretoras text[])
    returns text[] language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    chaves text[];
begin
    if p_registro is not null then
        perform ESQUEMA.semeadura_consta(p_registro);
    end if;
    with outra as materialized (
        select n.* from unnest(p_chaves, p_conteudos) n(chave, conteudo),
            lateral (select * from ESQUEMA.efeito_aplicado where chave = n.chave limit 1) e
        where e.estado = 'concluido' and e.desfecho = 'aplicado' and e.conteudo <> n.conteudo::jsonb
            -- What Reprise has sent itself is known exactly.
            and starts_with(e.execucao_id, 'semeadura/') and e.tentativa_em is null
            -- An export does not bring back what was purged or erased.
            and e.conteudo <> ESQUEMA.expurgo_marca()
            -- A correction that has begun has named the earlier content.
            and not exists (select from ESQUEMA.efeito_aplicado c where c.evento_id = e.evento_id and c.tipo_efeito = any(p_corretoras)
                and c.chave <> c.evento_id || ':' || c.tipo_efeito)
    ), emendada as (
        update ESQUEMA.efeito_aplicado e
        set conteudo = outra.conteudo::jsonb, conteudo_hash = sha256(convert_to(outra.conteudo, 'UTF8')), atualizado_em = clock_timestamp()
        from outra where p_registro is not null and e.chave = any(p_chaves) and e.chave = outra.chave
            and e.conteudo <> ESQUEMA.expurgo_marca()
        returning e.chave, e.execucao_id
    ), registro as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, execucao_id, 'semeadura', 'it went out with this content: record ' || p_registro from emendada
    )
    select coalesce(array_agg(chave), '{}') into chaves from outra;
    return chaves;
end
$$;
revoke execute on function ESQUEMA.semeadura_emenda(bigint, text[], text[], text[]) from public;

reset check_function_bodies;
-- End of the copies.

-- Whoever may seed may amend a seed, without a new run of reprise roles.
do $$
declare
    papel text;
begin
    for papel in
        select quote_ident(pg_get_userbyid(a.grantee))
        from pg_proc p, aclexplode(p.proacl) a
        where p.oid = 'ESQUEMA.semeadura_grava(bigint, text[], text[], text[], text[], timestamptz[])'::regprocedure
            and a.grantee not in (0, p.proowner)
    loop
        execute format('grant execute on function ESQUEMA.semeadura_emenda(bigint, text[], text[], text[]) to %s', papel);
    end loop;
end
$$;
