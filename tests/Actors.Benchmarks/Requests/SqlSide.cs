using System.Runtime;
using Actors.Benchmarks.Databases;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Benchmarks.Requests;

/// <summary>
/// The floor: ASP.NET Core with one prepared statement for each durable step. It keeps receipts and a saga's cursor, but has no events,
/// no history, and nothing that continues a saga after a crash. It also answers the steps of the silos' sagas, without a write.
/// </summary>
internal sealed class SqlSide : RequestSide, IAsyncDisposable
{
    private const string Schema =
        """
        create table counter (id text primary key, value bigint not null) with (fillfactor = 50);
        create table receipt (id text primary key, reply bigint not null);
        create table saga (id text primary key, step int not null);
        """;

    // A repeated key fails on the receipt, and rolls the addition back.
    private const string Add =
        """
        with added as (insert into counter values ($1, 1) on conflict (id) do update set value = counter.value + 1 returning value)
        insert into receipt select $2, value from added returning reply
        """;

    private const string Step =
        """
        with moved as (update saga set step = step + 1 where id = $2 returning id)
        insert into counter select $1, 1 from moved on conflict (id) do update set value = counter.value + 1 returning value
        """;

    private readonly NpgsqlDataSource _source;
    private readonly WebApplication _app;

    private SqlSide(string database) : base("hand-written SQL", new HttpClient())
    {
        _source = NpgsqlDataSource.Create(database + PostgresBench.Tuned);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.MapGet("/counters/{id}", (string id) => ScalarAsync("select value from counter where id = $1", id));
        _app.MapPost("/counters/{id}", (string id, [FromHeader(Name = "Idempotency-Key")] string key) => ScalarAsync(Add, id, key));
        _app.MapPut("/sagas/{id}/{caller}", RunSagaAsync);
        _app.MapPost("/steps/{step}", (int step) => new { step });
    }

    internal string Url => _app.Urls.First();

    internal static async Task<SqlSide> StartAsync(PostgresServer postgres, CancellationToken cancellationToken)
    {
        var side = new SqlSide(await postgres.CreateDatabaseAsync("floor", cancellationToken));
        await side.ScalarAsync(Schema);
        await side._app.StartAsync(cancellationToken);
        side.Http.BaseAddress = new Uri(side.Url);
        return side;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _app.DisposeAsync();
        await _source.DisposeAsync();
    }

    internal override bool Offers(RequestWork work) => work is RequestWork.Command or RequestWork.Read or RequestWork.EntitySaga;

    internal override Task<Meters> ReadMetersAsync(CancellationToken cancellationToken)
        => Task.FromResult(new Meters(JitInfo.GetCompiledMethodCount()));

    protected override async Task<int> AddAsync(RequestWork work, int caller, long call)
    {
        switch (work)
        {
            case RequestWork.Command:
                await SendAsync(HttpMethod.Post, $"/counters/{CounterOf(caller, call)}", new { amount = 1 }, NewKey());
                return 1;
            case RequestWork.Read:
                await SendAsync(HttpMethod.Get, $"/counters/{CounterOf(caller, call)}");
                return 0;
            default:
                await SendAsync(HttpMethod.Put, $"/sagas/{Guid.NewGuid():N}/{caller}");
                return Steps;
        }
    }

    protected override Task<long> SumAsync(CancellationToken cancellationToken) => ScalarAsync("select sum(value)::bigint from counter");

    private async Task RunSagaAsync(string id, int caller)
    {
        await ScalarAsync("insert into saga values ($1, 0)", id);
        for (var step = 0; step < Steps; step++) await ScalarAsync(Step, CounterOf(caller, step), id);
    }

    private async Task<long> ScalarAsync(string sql, params string[] values)
    {
        await using var command = _source.CreateCommand(sql);
        foreach (var value in values) command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = value });
        return await command.ExecuteScalarAsync() as long? ?? 0;
    }
}
