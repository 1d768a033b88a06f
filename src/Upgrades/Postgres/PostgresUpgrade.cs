using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>Upgrades the tables of a database that 0.1.0 has created.</summary>
internal static class PostgresUpgrade
{
    private const string IsNeeded =
        "select 1 from pg_attribute where attrelid = to_regclass('actors.event') having not bool_or(attname = 'id')";

    internal static SchemaStep Step { get; } = new(
        $"""
        alter table actors.event add column id uuid not null default ('00000000' || substr(gen_random_uuid()::text, 9))::uuid;
        alter table actors.event alter column id set default gen_random_uuid();
        drop index actors.receipt_expiry;
        create index receipt_expiry on actors.receipt (expires_at);
        insert into actors.meta values ('id', left(md5(gen_random_uuid()::text), 8));
        update actors.meta set value = value || '.0' where key = 'feed_floor' and value not like '%.%.%';
        update actors.record {LegacyGrainRows.SetMarks} and state not like '$%' and state not like 'base64:%';
        update actors.receipt set expires_at = clock_timestamp() + interval '1 hour'
        where expires_at < clock_timestamp() + interval '1 hour';
        """,
        OnlyIf: IsNeeded);
}
