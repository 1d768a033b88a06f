using Actors.Cli.Store;
using Actors.Storage.Backups;
using Actors.Tests.Cli;
using Actors.Tests.Storage;

namespace Actors.Tests.Backups;

/// <summary>Users' own objects in the schema of the store.</summary>
[SecondTier]
public sealed class OtherObjectsTests(SharedPostgres server)
{
    private const string Objects =
        """
        select name from (
            select relname::text from pg_class where relnamespace = 'actors'::regnamespace
            union all select proname::text from pg_proc where pronamespace = 'actors'::regnamespace
            union all select tgname::text from pg_trigger) found (name) order by 1
        """;

    [Fact]
    public async Task They_are_named_by_the_backup_and_exactly_the_store_is_restored()
    {
        using var source = await TestLocation.FilledAsync(1, server);
        using var target = await TestLocation.EmptyAsync(1, server);
        await RestoredCommand.RunAsync(source.Location, new Recovery(), TestLocation.Silent);
        var own = await source.QueryAsync(Objects);
        await source.QueryAsync("""
            create domain public.mail as text; create table "My ""list"" *" (id serial primary key, address public.mail);
            create table public.orders (id int); create view open_orders as select * from public.orders;
            do $$ begin execute 'create function next_of(a int) returns int begin atomic select 1; select a + 1; end'; end $$;
            create function public.audit() returns trigger language plpgsql as $$ begin return new; end $$;
            create trigger audit before insert on event for each row execute function public.audit();
            create function public.is_mine(text) returns bool immutable language sql as 'select true';
            alter table record enable row level security; create policy mine on record using (public.is_mine(key));
            create index record_mine on record (public.is_mine(key))
            """);
        using var script = new Script();

        var output = await script.RunAsync(new Uri("http://127.0.0.1:1"), $"""
            actors store backup '{source.Folder}' --database '{source.Databases[0].Postgres}' 2>&1 | sed -n 's/.*Not in the backup.*: //p'
            """);
        await target.RestoreAsync(source.Folder);

        Assert.Equal(own, await target.QueryAsync(Objects));
        Assert.Equal(await source.RecordsAsync(), await target.RecordsAsync());
        Assert.Equal(
            """"
            function actors.next_of(integer)
            index actors.record_mine
            policy mine on actors.record
            sequence actors."My ""list"" *_id_seq"
            table actors."My ""list"" *"
            trigger audit on actors.event
            view actors.open_orders
            """".Split('\n'),
            output.TrimEnd().Split('\n'));
    }

    [Theory]
    [InlineData("create domain public.mail as text; alter table record add address public.mail", "public.mail")]
    [InlineData("create function ok() returns bool return true; alter table event add check (ok())", "actors.ok()")]
    [InlineData("alter table receipt add number serial", "actors.receipt_number_seq")]
    public async Task A_store_whose_own_tables_need_them_is_refused(string change, string needed)
    {
        using var source = await TestLocation.FilledAsync(1, server);
        await source.QueryAsync(change);

        Assert.Contains(needed, Assert.Throws<StoreTaskException>(() => source.BackUp()).Message);
    }
}
