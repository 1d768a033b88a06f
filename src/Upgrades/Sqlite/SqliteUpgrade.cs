using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>Upgrades the tables of a file that 0.1.0 has created.</summary>
internal static class SqliteUpgrade
{
    // An update keeps an undo log of its own in memory, unless it says "or rollback" and calls no function. That is also why the events
    // are copied. The sequence moves with them: it is above their positions if the newest ones were purged.
    internal static SchemaStep Step { get; } = new(
        $"""
        alter table event rename to old_event;
        create table event (position integer primary key autoincrement, id blob not null, kind text not null, key text not null,
            version integer not null, type text not null, data text not null, at integer not null, by text not null default '');
        update sqlite_sequence set name = 'event' where name = 'old_event';
        insert into event select position, unhex('00000000' || hex(randomblob(12))), kind, key, version, type, data, at, by from old_event;
        drop table old_event;
        insert into meta values ('id', lower(hex(randomblob(4))));
        update meta set value = '0.' || value || '.0' where key = 'feed_floor' and value not like '%.%';
        update or rollback record {LegacyGrainRows.SetMarks}
            and state not between '$' and '%' and state not between 'base64:' and 'base64;';
        create temp table grace as select unixepoch('now', '+1 hour') * 1000000 as until;
        update or rollback receipt set expires_at = (select until from grace) where expires_at < (select until from grace);
        drop table grace;
        """,
        OnlyIf: "select 1 where not exists (select 1 from pragma_table_info('event') where name = 'id')");
}
