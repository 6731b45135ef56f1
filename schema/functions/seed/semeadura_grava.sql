-- Writes effects that went out, each named once. What was uncertain, or was given back, is done with that. What another
-- process may be sending, or a person wants sent again, stays as it is, and so does what is done. It only counts if
-- p_registro is null.
--   novos, resolvidos   unknown so far; uncertain or given back so far
--   iguais, outros      done before, as said here; done before, but refused, discarded or sent with another content
--   pendentes           left alone
--   arquivados          of events that are in the archive
--   divergem            the first keys of outros and pendentes
create or replace function ESQUEMA.semeadura_grava(p_registro bigint, p_chaves text[], p_eventos text[], p_tipos text[], p_conteudos text[],
        p_saidas timestamptz[], out novos bigint, out resolvidos bigint, out iguais bigint, out outros bigint, out pendentes bigint,
        out arquivados bigint, out divergem text[])
    language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
begin
    if p_registro is not null then
        perform ESQUEMA.semeadura_consta(p_registro);
        perform ESQUEMA.semeadura_cobre(p_registro, n.tipo_efeito, min(momento), max(momento))
        from unnest(p_eventos, p_tipos, p_saidas) n(evento_id, tipo_efeito, saida),
            coalesce((select a.ocorrido_em from ESQUEMA.evento_arquivado a where a.id = n.evento_id), n.saida) momento
        group by n.tipo_efeito;
    end if;
    with lote as materialized (
        select n.*, e.estado,
            -- An older export still shows a message as sent that a newer one has shown as failed.
            ESQUEMA.efeito_falhou_depois(e.chave, e.motivo) is not true and
            coalesce(e.estado = 'incerto' and coalesce(e.quarentena_ate, e.atualizado_em + interval '5 minutes') <= clock_timestamp() or e.estado = 'reservado' and e.livre and not e.reenvio, false) as aberto,
            e.estado = 'concluido' and coalesce(e.desfecho, 'aplicado') in ('aplicado', 'confirmado')
                and coalesce(nullif(e.conteudo, ESQUEMA.expurgo_marca()) = n.conteudo::jsonb, e.conteudo_hash = sha256(convert_to(n.conteudo, 'UTF8')), true) as igual,
            exists (select from ESQUEMA.evento_arquivado a where a.id = n.evento_id) as arquivado,
            -- An export does not bring back what was erased.
            case when n.conteudo is not null and exists (select from ESQUEMA.evento_arquivado a
                    where a.id = n.evento_id and a.payload = ESQUEMA.expurgo_marca() and a.metadados_origem ? 'apagado')
                then ESQUEMA.expurgo_marca() else n.conteudo::jsonb end as guardado
        from unnest(p_chaves, p_eventos, p_tipos, p_conteudos, p_saidas) n(chave, evento_id, tipo_efeito, conteudo, saida)
            left join lateral (select * from ESQUEMA.efeito_aplicado where chave = n.chave limit 1) e on true
    ), gravado as (
        insert into ESQUEMA.efeito_aplicado as e (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho, conteudo, conteudo_hash,
            criado_em, primeira_tentativa_em)
        select chave, evento_id, tipo_efeito, 'concluido', 'semeadura/' || p_registro, 'aplicado', guardado,
            sha256(convert_to(conteudo, 'UTF8')), coalesce(saida, clock_timestamp()), saida
        from lote where p_registro is not null and (estado is null or aberto) order by chave
        on conflict (chave) do update set
            estado = 'concluido', desfecho = 'aplicado', motivo = null, livre = false, dono = null,
            conteudo = coalesce(excluded.conteudo, e.conteudo), conteudo_hash = coalesce(excluded.conteudo_hash, e.conteudo_hash),
            reservada_ate = null, quarentena_ate = null, consultar_em = null, deduplicador = null, atualizado_em = clock_timestamp()
        where e.estado = 'incerto' and coalesce(e.quarentena_ate, e.atualizado_em + interval '5 minutes') <= clock_timestamp() or e.estado = 'reservado' and e.livre and not e.reenvio
        returning e.chave, e.execucao_id, e.xmax = 0 as novo -- an updated row has an xmax
    ), registro as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, execucao_id, 'semeadura', 'it went out: record ' || p_registro from gravado where not novo
    )
    select case when p_registro is null then count(*) filter (where estado is null) else (select count(*) from gravado where novo) end,
        case when p_registro is null then count(*) filter (where aberto) else (select count(*) from gravado where not novo) end,
        count(*) filter (where igual), count(*) filter (where estado = 'concluido' and not igual), count(*),
        count(*) filter (where arquivado),
        (array_agg(chave order by chave) filter (where estado = 'concluido' and not igual or estado <> 'concluido' and not aberto))[1:20]
    into novos, resolvidos, iguais, outros, pendentes, arquivados, divergem from lote;
    pendentes := pendentes - novos - resolvidos - iguais - outros;
end
$$;
revoke execute on function ESQUEMA.semeadura_grava(bigint, text[], text[], text[], text[], timestamptz[]) from public;
