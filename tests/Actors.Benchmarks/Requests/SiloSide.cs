using System.Globalization;
using System.Text.Json;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Requests;

/// <summary>A built silo in a process of its own, on a database of its own. It can be that of another commit or release.</summary>
internal sealed class SiloSide : RequestSide, IAsyncDisposable
{
    private const int BatchSize = 100;
    private const string Completed = "\"status\":\"completed\"";

    private static readonly (string, string) Waits = ("Prefer", "wait=20");

    private readonly NodeProcess _silo;
    private readonly PostgresServer _postgres;
    private readonly string _database = $"silo_{Guid.NewGuid():N}";
    private bool _hasBatches;

    private SiloSide(string name, NodeProcess silo, PostgresServer postgres) : base(name, silo.Http)
        => (_silo, _postgres) = (silo, postgres);

    internal override ServerProcess Process => _silo;

    /// <param name="build">The folder of another build; null for this one.</param>
    /// <param name="postgres">The server.</param>
    /// <param name="participant">The address that the steps of sagas call.</param>
    /// <param name="cancellationToken">Stops the start.</param>
    internal static async Task<SiloSide> StartAsync(
        string? build, PostgresServer postgres, string participant, CancellationToken cancellationToken)
    {
        var silo = NodeProcess.Silo(new Dictionary<string, string>
        {
            ["Actors:Storage:Provider"] = "Postgres",
            ["Actors:Outbound:Allow:0"] = "127.0.0.1",
        });
        var side = new SiloSide(build is null ? "this build" : new DirectoryInfo(build).Name, silo, postgres);
        try
        {
            silo.OtherBuild = build is null ? null : Path.GetFullPath(build);
            silo.Set("ConnectionStrings:actors-postgres", await postgres.CreateDatabaseAsync(side._database, cancellationToken));
            await silo.StartAsync(cancellationToken);
            await side.DefineAsync(participant);
            return side;
        }
        catch
        {
            await side.DisposeAsync();
            throw;
        }
    }

    public ValueTask DisposeAsync() => _silo.DisposeAsync();

    internal override bool Offers(RequestWork work) => _hasBatches || work is not (RequestWork.BatchForOne or RequestWork.BatchForMany);

    internal override async Task<Meters> ReadMetersAsync(CancellationToken cancellationToken)
    {
        var lines = (await Http.GetStringAsync(new Uri("/metrics", UriKind.Relative), cancellationToken)).Split('\n');
        return new Meters(
            Total("dotnet_jit_compiled_methods"), Total("actors_store_batch_size", "_count"), Total("dotnet_gc_heap_total_allocated"));

        double Total(string metric, string series = "") => lines
            .Where(line => line.StartsWith(metric, StringComparison.Ordinal) && line.Contains(series, StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
    }

    protected override async Task<int> AddAsync(RequestWork work, int caller, long call)
    {
        var counter = CounterOf(caller, call);
        switch (work)
        {
            case RequestWork.Command:
                await SendAsync(HttpMethod.Post, $"/v1/entities/counter/{counter}/commands/add", new { amount = 1 }, NewKey());
                return 1;
            case RequestWork.Read:
                await SendAsync(HttpMethod.Get, $"/v1/entities/counter/{counter}");
                return 0;
            case RequestWork.EntitySaga:
                await RunSagaAsync("entities", caller);
                return Steps;
            case RequestWork.HttpSaga:
                await RunSagaAsync("services", caller);
                return 0;
            default:
                await RunBatchAsync(item => work == RequestWork.BatchForOne ? counter : $"{caller}-{item}");
                return BatchSize;
        }
    }

    protected override async Task<long> SumAsync(CancellationToken cancellationToken)
    {
        const string sql = "select sum((state::jsonb -> 'state' ->> 'value')::bigint) from actors.record where kind = 'entity/counter'";
        return long.Parse(await _postgres.ScalarAsync(_database, sql, cancellationToken), CultureInfo.InvariantCulture);
    }

    private async Task DefineAsync(string participant)
    {
        await DefineAsync("entities", (step, amount) => new
        {
            entity = "counter",
            id = $"{{{{input.caller}}}}-{step}",
            command = "add",
            body = new { amount },
        });
        await DefineAsync("services", (step, amount) => new { url = $"{participant}/steps/{step}", body = new { amount } });
        _hasBatches = (await SendAsync(HttpMethod.Get, "/openapi/v1.json")).Contains("/v1/batch/execute", StringComparison.Ordinal);
    }

    private Task<string> DefineAsync(string definition, Func<int, int, object> call)
    {
        object[] steps =
        [
            new { name = "first", @do = call(0, 1), undo = call(0, -1) },
            new { name = "second", @do = call(1, 1), undo = call(1, -1) },
            new { name = "third", @class = "pivot", @do = call(2, 1) },
        ];
        return SendAsync(HttpMethod.Put, $"/v1/saga-definitions/{definition}/versions/1", new { input = new { caller = "string" }, steps });
    }

    private async Task RunSagaAsync(string definition, int caller)
    {
        var path = $"/v1/sagas/{definition}/{Guid.NewGuid():N}";
        var saga = await SendAsync(HttpMethod.Put, path, new { input = new { caller = $"{caller}" } }, Waits);

        // Release 0.3.0 does not wait in the start.
        if (!saga.Contains(Completed, StringComparison.Ordinal)) saga = await SendAsync(HttpMethod.Get, $"{path}/result", header: Waits);
        if (!saga.Contains(Completed, StringComparison.Ordinal)) throw new InvalidOperationException($"{Name}: not completed: {saga}");
    }

    private async Task RunBatchAsync(Func<int, string> counterOf)
    {
        var batch = Guid.NewGuid();
        var items = Enumerable.Range(0, BatchSize).Select(item => new
        {
            type = "counter",
            id = counterOf(item),
            command = "add",
            body = new { amount = 1 },
            idempotencyKey = $"{batch:N}-{item}",
        });
        var reply = await SendAsync(HttpMethod.Post, "/v1/batch/execute", new { items });
        if (JsonElement.Parse(reply).GetProperty("failed").GetInt32() > 0) throw new InvalidOperationException($"{Name}: {reply}");
    }
}
