-- Turns the resend of an effect whose content is outdated into a debt, and returns whether it did. A person has said
-- that the effect did not arrive, so it is missing like any other, and a plan sends it with today's content.
-- p_memoria is how long its provider remembers a key. Until then that key must keep its content.
create or replace function ESQUEMA.efeito_falta(p_chave text, p_memoria interval) returns boolean
    language sql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
    with devido as (
        update ESQUEMA.efeito_aplicado e
        set motivo = 'desatualizado', reaberto = true, pode_ter_saido = false, tentativas = 0
        where e.chave = p_chave and e.estado = 'reservado' and e.livre and e.reenvio and e.pode_ter_saido
            and (p_memoria = interval '0'
                or greatest(e.tentativa_em, e.primeira_tentativa_em, e.criado_em) + p_memoria < clock_timestamp())
        returning e.chave)
    select exists (select from devido)
$$;
revoke execute on function ESQUEMA.efeito_falta(text, interval) from public;
