-- A seed stores the receipts that it reads.

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/seed/semeadura_recibos.sql
create or replace function ESQUEMA.semeadura_recibos(p_registro bigint, p_chaves text[], p_recibos text[]) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    gravados bigint;
begin
    perform ESQUEMA.semeadura_consta(p_registro);
    update ESQUEMA.efeito_aplicado e
    set resultado = jsonb_build_object('recibo_informado', n.recibo::jsonb, 'revisor', session_user)
    from unnest(p_chaves, p_recibos) n(chave, recibo)
    where e.chave = any(p_chaves) and e.chave = n.chave
        and coalesce(n.recibo::jsonb, 'null') not in ('null', '""')
        -- Only an effect that was sent has a receipt.
        and e.estado = 'concluido' and coalesce(e.desfecho, 'aplicado') in ('aplicado', 'confirmado')
        -- A file replaces neither the provider's answer nor a reviewer's receipt.
        and e.resultado is null
        -- An export does not bring back what was purged or erased.
        and e.conteudo is distinct from ESQUEMA.expurgo_marca()
        and not exists (select from ESQUEMA.evento_arquivado a
            where a.id = e.evento_id and a.payload = ESQUEMA.expurgo_marca() and a.metadados_origem ? 'apagado');
    get diagnostics gravados = row_count;
    return gravados;
end
$$;
revoke execute on function ESQUEMA.semeadura_recibos(bigint, text[], text[]) from public;

reset check_function_bodies;
-- End of the copies.

-- Whoever may seed may store a seed's receipts, without a new run of reprise roles.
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
        execute format('grant execute on function ESQUEMA.semeadura_recibos(bigint, text[], text[]) to %s', papel);
    end loop;
end
$$;
