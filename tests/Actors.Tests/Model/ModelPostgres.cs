using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Model;

/// <summary>
/// A PostgreSQL database whose clock can be moved: its search path finds our functions for the time before the built-in ones.
/// </summary>
internal sealed class ModelPostgres(string connectionString) : IAsyncDisposable
{
    // A history moves the clock hundreds of times, and each new connection is a process.
    private readonly NpgsqlDataSource _source = NpgsqlDataSource.Create($"{connectionString}{PostgresServer.Patient};Pooling=true");

    internal string ConnectionString => connectionString;

    internal async Task CreateClockAsync() => await ExecuteAsync(
        $"""
        create schema model;
        create sequence model.milliseconds minvalue 0;
        -- The same for a whole transaction, as now() is. A commit finds its own rows by their time.
        -- Unlike functions in SQL, those in PL/pgSQL are not parsed and planned again for each statement.
        create function model.shift() returns interval language plpgsql as $$ begin
            if coalesce(current_setting('model.shift', true), '') = '' then
                perform set_config('model.shift', last_value::text, true) from model.milliseconds;
            end if;
            return current_setting('model.shift')::bigint * interval '1 millisecond';
        end $$;
        create function model.now() returns timestamptz language plpgsql stable
            as $$ begin return pg_catalog.now() + model.shift(); end $$;
        create function model.clock_timestamp() returns timestamptz language plpgsql
            as $$ begin return pg_catalog.clock_timestamp() + model.shift(); end $$;
        alter database "{new NpgsqlConnectionStringBuilder(connectionString).Database}" set search_path = model, pg_catalog, public;
        """);

    internal Task AdvanceAsync(TimeSpan time)
        => ExecuteAsync($"select setval('model.milliseconds', last_value + {(long)time.TotalMilliseconds}) from model.milliseconds");

    public ValueTask DisposeAsync() => _source.DisposeAsync();

    private async Task ExecuteAsync(string sql)
    {
        await using var command = _source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync();
    }
}
