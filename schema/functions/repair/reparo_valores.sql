-- Returns the values of a content that may be an address or an id, each once and as a digest. Any value may be one,
-- unless its member's name says that it measures something or describes the message. palavra is true for a word or a
-- phrase in a member whose name does not say that it names somebody. That is more often a choice among a few.
--
-- It has no settings of its own, so that the planner can inline it. It would otherwise be planned anew for each call.
create or replace function ESQUEMA.reparo_valores(p_conteudo jsonb) returns table (valor bigint, palavra boolean)
    language sql immutable
begin atomic
    with recursive membro(nome, dado) as (
        select '', p_conteudo
        union all
        select filho.* from membro, lateral (
            select key, value from jsonb_each(case when jsonb_typeof(dado) = 'object' then dado end)
            union all
            select nome, value from jsonb_array_elements(case when jsonb_typeof(dado) = 'array' then dado end)) filho
    ), folha as (
        select '_' || lower(regexp_replace(nome, '([a-z])([A-Z])', '\1_\2', 'g')) || '_' as nome,
            lower(btrim(dado #>> '{}')) as texto
        from membro where jsonb_typeof(dado) in ('string', 'number'))
    select hashtextextended(case
            -- An address may have a name around it, and a telephone number its punctuation.
            when texto ~ '<[^<>]+@[^<>]+>$' then substring(texto from '<([^<>]+)>$')
            when texto ~ '^\+?[0-9 ().-]{9,}$' then regexp_replace(texto, '[^0-9]', '', 'g')
            else texto end, 0),
        bool_and(texto !~ '@|^[^ ]*[0-9][^ ]*$|^\+?[0-9 ().-]+$' and nome !~ ('^__$|_(account|cliente|conta|customer|'
            'destinatario|ids?|key|login|order|para|pedido|recipient|ref|seller|to|user|usuario|vendedor)_'))
    from folha
    where texto <> '' and texto !~ '^-?[0-9]+\.[0-9]+$' and texto !~ '^[0-9]{4}-[0-9]{2}-[0-9]{2}([t ]|$)'
        and nome !~ '^_(currency|from|lang|language|locale|modelo|moeda|remetente|reply_to|sender|template|template_id)_$'
        and not (texto ~ '^-?[0-9]+$' and nome !~ '_ids?_' and nome ~ ('_(amount|balance|cents|centavos|comissao|'
            'commission|count|days|dias|discount|fee|percent|points|pontos|preco|price|qty|quantidade|quantity|rate|'
            'saldo|sum|tax|total|valor|versao|version)_'))
    group by 1;
end;
