-- Whether an uncertain effect is one that the provider accepted, and that an export has shown as failed since. The
-- provider's record of the acceptance then does not prove that it arrived. A restore replaces the reason, but the
-- occurrence stays.
create or replace function ESQUEMA.efeito_falhou_depois(p_chave text, p_motivo text) returns boolean
    language sql stable strict set search_path = pg_catalog, pg_temp as $$
    select p_motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido', 'recibo-falhou')
        or p_motivo = 'restaurado'
            and exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = p_chave and o.tipo = 'falhou-depois')
$$;
