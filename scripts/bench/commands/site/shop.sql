-- An outbox with yesterday's events. An order has one event, or two, or a dozen.
create table outbox (id bigserial primary key, event_id uuid, key text, type text, payload jsonb, at timestamptz);
create table fees (id bigint primary key, cents bigint not null, version bigint not null);
create table accounts (id int primary key, email text, charge text, owed int, credit int default 0);
select setseed(0.5);
insert into outbox (event_id, key, type, payload, at)
select md5('event' || n)::uuid, 'order-' || 1 + (:events * power(random(), 1.5))::int,
    case when n % 7 = 0 then 'Viewed' else 'Paid' end,
    jsonb_build_object('cents', 1000 + n * 37 % 99730, 'email', left(md5('buyer' || n), 12) || '@example.com',
        'currency', 'EUR', 'note', repeat('Deliver to the back door. ', n % 4), 'lines', jsonb_build_array(n, n % 13)),
    (:'day' || 'Z')::timestamptz + n * interval '23 hours' / :events
from generate_series(1, :events) n;
insert into accounts select n, 'a' || n || '@example.com', 'ch_' || md5(n::text), (n % 10 = 0)::int * (50 + n % 400)
from generate_series(1, :events) n;
analyze;
