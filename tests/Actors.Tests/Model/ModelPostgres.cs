using System.Threading.RateLimiting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Tests.Model;

/// <summary>
/// A PostgreSQL database whose clock can be moved: its search path finds our functions for the time before the built-in ones.
/// </summary>
internal sealed class ModelPostgres(string connectionString) : IAsyncDisposable
{
    private const int AllPermits = 1000;

    // A history moves the clock hundreds of times, and each new connection is a process.
    private readonly NpgsqlDataSource _source = NpgsqlDataSource.Create($"{connectionString}{PostgresServer.Patient};Pooling=true");

    // A read or a commit takes one permit, and a jump of the clock takes all.
    private readonly ConcurrencyLimiter _gate = new(new() { PermitLimit = AllPermits, QueueLimit = int.MaxValue });

    internal void AddTo(ActorsBuilder actors) => actors.Services.AddSingleton<IRecordDatabase>(Open);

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

    /// <summary>Moves the clock. Reads and commits of records wait until the result is disposed.</summary>
    internal async Task<IDisposable> AdvanceAsync(TimeSpan time)
    {
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        var pause = await _gate.AcquireAsync(AllPermits, deadline.Token);
        try
        {
            await ExecuteAsync($"select setval('model.milliseconds', last_value + {(long)time.TotalMilliseconds}) from model.milliseconds");
            return pause;
        }
        catch
        {
            pause.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _gate.DisposeAsync();
        await _source.DisposeAsync();
    }

    private GatedDatabase Open(IServiceProvider node)
    {
        var options = new PostgresStorageOptions { ConnectionString = connectionString };
        var logger = node.GetRequiredService<ILogger<PostgresDatabase>>();
        return new GatedDatabase(new PostgresDatabase(options, node.GetRequiredService<TimeProvider>(), logger), _gate);
    }

    private async Task ExecuteAsync(string sql)
    {
        await using var command = _source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync();
    }

    private sealed class GatedDatabase(IRecordDatabase inner, RateLimiter gate) : DatabaseDecorator(inner), IVersionReader
    {
        private protected override bool MayChangeScans => false;

        public override async Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
        {
            using var permit = await gate.AcquireAsync();
            return await base.CommitAsync(writes);
        }

        // An activation sets its clock by its reads.
        public override async Task<IReadOnlyList<RecordSnapshot>> ReadAsync(
            IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        {
            using var permit = await gate.AcquireAsync(permitCount: 1, cancellationToken);
            return await base.ReadAsync(keys, cancellationToken);
        }

        public async Task<IReadOnlyList<VersionSnapshot>> ReadVersionsAsync(
            IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        {
            using var permit = await gate.AcquireAsync(permitCount: 1, cancellationToken);
            return await ((IVersionReader)Inner).ReadVersionsAsync(keys, cancellationToken);
        }
    }
}
