-- Returns the repair file that has written a row which differs, or null. The arguments are those of a row in a diff, and
-- p_comparada is the version of the event that gives the wanted state. An event that happens after the repair replaces
-- what that wrote, but in a fold it builds on it. A column that somebody has changed again says nothing about the repair.
create or replace function ESQUEMA.reparo_autor(p_manipulador text, p_chave text, p_dobra boolean, p_antes bigint,
        p_antes_estado jsonb, p_antes_versao bigint, p_depois_estado jsonb, p_comparada bigint) returns text
    language sql stable set search_path = pg_catalog, pg_temp as $$
    select reparo from ESQUEMA.reparo_escrita escrita
    where manipulador = p_manipulador and chave = p_chave
        -- Nobody has chosen to take the repair back.
        and not exists (select from ESQUEMA.reprocessamento r
            where r.id = escrita.reescrita_por and r.estado <> 'cancelado' and r.revertido_em is null)
        and (p_dobra or p_comparada <= versao or exists (select from ESQUEMA.evento_arquivado e
            where e.pedido_id = p_chave and e.versao = p_comparada and e.ocorrido_em < escrita.escrita_em))
        and case when resumos is null then p_antes_versao is null
            -- No column shows the repair's value any more. Whoever has overridden the row since has said what is to stay.
            when p_dobra and p_antes_versao > versao then not exists (
                select from ESQUEMA.excecao_valor v join ESQUEMA.excecao x on x.numero = v.excecao
                where v.chave = p_chave and x.manipulador = p_manipulador and x.mudanca is null
                    and escrita.escrita_em < x.vigente_em and x.suspensa_em is null)
            else exists (
                select from jsonb_each(resumos) coluna
                where (coluna.value::bigint = hashtextextended(coalesce(p_antes_estado -> coluna.key, to_jsonb(p_antes))::text, 0)
                        -- A list may still have the repair's child row beside one that was edited.
                        or jsonb_typeof(p_antes_estado -> coluna.key) = 'array')
                    and (p_antes_estado is null or p_antes_estado -> coluna.key is distinct from p_depois_estado -> coluna.key)
                    -- A fold goes on from a value that a person has kept, so the wanted state has it already.
                    and not (p_dobra and exists (
                        select from ESQUEMA.excecao_valor v join ESQUEMA.excecao x on x.numero = v.excecao
                        where v.chave = p_chave and x.manipulador = p_manipulador and v.valores ? coluna.key
                            and x.vigente_em > escrita.escrita_em and x.suspensa_em is null)))
            end
$$;
