-- This statement sums up the amounts of faulty rows for each currency. It gives null if no row names one.
-- The currency '?' is not known, and its amounts are not added.
select case when bool_or(currency <> '') then jsonb_agg(
    jsonb_build_object('Currency', currency, 'Amount', amount, 'Absolute', absolute) order by currency) end
from (
    select coalesce(leg.currency, '') as currency,
        coalesce(round(sum(leg.amount) filter (where leg.currency is distinct from '?')), 0)::text as amount,
        coalesce(round(sum(abs(leg.amount)) filter (where leg.currency is distinct from '?')), 0)::text as absolute
    from unnest(@keys::text[], @amounts::text[]::numeric[]) judged(key, amount)
    left join lateral (
        select * from reprocessamento_diff where execucao_id = @id and pedido_id = judged.key offset 0) diff on true
    left join lateral (
        select * from {{.Name}} stored where {{.MatchEvent "stored" "judged.key"}} offset 0) stored on true
    cross join lateral (
        select {{.Currency (.ImageStored "stored") "stored" "judged.key"}} as stored,
            {{.Currency "diff.depois_estado" "stored" "judged.key"}} as wanted) currency
    -- If a row has the wrong currency, a repair takes its amount out of one sum, and puts the right one into another.
    cross join lateral (values
        (coalesce(currency.wanted, currency.stored),
            case when currency.stored <> currency.wanted then diff.depois else judged.amount end),
        (currency.stored, case when currency.stored <> currency.wanted then judged.amount - diff.depois end)
    ) leg(currency, amount)
    where leg.amount is not null
    group by 1) summed
