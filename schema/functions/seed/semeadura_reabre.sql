-- Puts done effects before a reviewer again, because an export shows that their messages have failed. It sends nothing,
-- and returns their number. An effect that has failed and is not sent again yet may come once more, as one that is not
-- sure: somebody may have made up for it by hand. Each item of p_falhas has these members:
--   chave, vista   the effect, and the version of its row with which the export was compared
--   certa          whether the failure can only be this effect's
--   saida, linha   the time of the newest message that the reviewer is asked about, and a place in the export
--   recibo         the receipt of the failed message, if it has one
-- p_corretoras has, for each kind of correction or retraction, the kind that it corrects.
create or replace function ESQUEMA.semeadura_reabre(p_registro bigint, p_falhas json, p_corretoras jsonb) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
declare
    falha record;
    linha ESQUEMA.efeito_aplicado;
    parte text;
    corrigido boolean;
    reabertos bigint := 0;
begin
    perform ESQUEMA.semeadura_consta(p_registro);
    for falha in select * from json_to_recordset(p_falhas)
            f(chave text, vista timestamptz, certa boolean, saida timestamptz, linha text, recibo text) order by chave loop
        select * into linha from ESQUEMA.efeito_aplicado e
        where e.chave = falha.chave and e.atualizado_em = falha.vista
            and (e.estado = 'concluido' and coalesce(e.desfecho, 'aplicado') in ('aplicado', 'confirmado')
                or not falha.certa and (e.motivo = 'falhou-depois' or e.estado = 'reservado' and e.livre and e.reenvio and e.reaberto))
            and e.conteudo is distinct from ESQUEMA.expurgo_marca()
        for update;
        continue when not found;
        -- A resend may have a mended content or address. A correction has built on the content, which must stay.
        -- The part of a correction is that of its effect, with a number behind it.
        parte := substr(linha.chave, length(linha.evento_id || ':' || linha.tipo_efeito) + 2);
        corrigido := exists (select from ESQUEMA.efeito_aplicado c
            where c.evento_id = linha.evento_id and c.chave <> c.evento_id || ':' || c.tipo_efeito
                and p_corretoras ->> c.tipo_efeito = coalesce(p_corretoras ->> linha.tipo_efeito, linha.tipo_efeito)
                and regexp_replace(substr(c.chave, length(c.evento_id || ':' || c.tipo_efeito) + 2), '[.]?[0-9]+$', '') = case
                    when p_corretoras ->> linha.tipo_efeito is null then parte
                    when c.criado_em > linha.criado_em then regexp_replace(parte, '[.]?[0-9]+$', '') end);
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe, resposta)
        values (linha.chave, linha.execucao_id, 'falhou-depois', concat(falha.linha, ', record ', p_registro),
            jsonb_build_object('saida', falha.saida, 'resposta', linha.resultado, 'recibo', falha.recibo));
        update ESQUEMA.efeito_aplicado e
        set estado = 'incerto', desfecho = null,
            motivo = case when corrigido then 'falhou-corrigido' when falha.certa then 'falhou-depois' else 'pode-ter-falhado' end,
            pode_ter_saido = corrigido, tentativas = case when corrigido then e.tentativas else 0 end,
            reaberto = true, dono = null, livre = false, reenvio = false, consultar_em = null,
            -- An earlier call may still act only if it overlapped the last one, or if a decision was forced.
            quarentena_ate = greatest(clock_timestamp(), case when e.anterior_viva or e.desfecho is distinct from 'aplicado'
                then e.quarentena_ate end),
            atualizado_em = clock_timestamp()
        where e.chave = linha.chave;
        reabertos := reabertos + 1;
    end loop;
    return reabertos;
end
$$;
revoke execute on function ESQUEMA.semeadura_reabre(bigint, json, jsonb) from public;
