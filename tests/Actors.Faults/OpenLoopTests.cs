using System.Diagnostics;
using System.Globalization;
using Actors.Tests.Support;

namespace Actors.Faults;

/// <summary>
/// A silo on PostgreSQL with the default settings gets four times as much as it finishes, from callers that do not wait for each other.
/// </summary>
public sealed class OpenLoopTests
{
    private const int Overload = 4;
    private const string Counters = "select coalesce(sum((state::jsonb -> 'state' ->> 'value')::bigint), 0) from actors.record "
        + "where kind = 'entity/counter' and key like ";

    private static readonly TimeSpan Length = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(15);

    [Fact]
    [Seconds(25)]
    [AlwaysRun]
    public async Task A_cold_silo_refuses_the_excess_of_all_kinds_of_work_and_finishes_the_rest()
    {
        await using var run = await Run.StartAsync(Enum.GetValues<LoadWork>());
        await run.OverloadAsync("cold");
    }

    [Theory]
    [Seconds(200)]
    [InlineData(LoadWork.Commands)]
    [InlineData(LoadWork.Batches)]
    [InlineData(LoadWork.Sagas)]
    [InlineData(LoadWork.SagaStarts)]
    public async Task A_cold_and_then_warm_silo_refuses_the_excess_and_finishes_the_rest(LoadWork work)
    {
        await using var run = await Run.StartAsync([work]);
        await run.OverloadAsync("cold");
        await run.WarmUpAsync();
        await run.OverloadAsync("warm");
    }

    private sealed class Run(PostgresServer postgres, NodeProcess silo, LoadWork[] works) : IAsyncDisposable
    {
        // Far less than any silo finishes. The rate then follows what this one does.
        private const double AdditionsPerSecondMin = 100;

        private readonly OpenLoad[] _loads = [.. works.Select(work => new OpenLoad(silo.Http, work) { RepeatsEvery = 8 })];
        private double _capacity = AdditionsPerSecondMin;
        private int _probes;

        private long Acknowledged => _loads.Sum(load => load.Acknowledged);

        private long Refused => _loads.Sum(load => load.Refused);

        internal static async Task<Run> StartAsync(LoadWork[] works)
        {
            var postgres = await PostgresServer.TryStartAsync(Cancel);
            if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
            var silo = NodeProcess.Silo(new Dictionary<string, string> { ["Actors:Storage:Provider"] = "Postgres" });
            var run = new Run(postgres, silo, works);
            try
            {
                // The processes of the tests otherwise get a shorter one.
                silo.Set("Actors:Client:CallTimeout", $"{new ActorsClientOptions().CallTimeout}");
                silo.Set("ConnectionStrings:actors-postgres", await postgres.CreateDatabaseAsync("actors", Cancel));
                if (works.Contains(LoadWork.Commands)) await run.SlowDownStoreAsync();
                await silo.StartAsync(Cancel);
                await OpenLoad.DefineAsync(silo.Http, Cancel);
                await silo.Http.OkAsync(HttpMethod.Put, "/v1/subscriptions/probes", new
                {
                    events = new { kind = "lock", types = (string[])["lock-expired"], prefix = "probe-" },
                    to = new { command = new { type = "counter", id = "delivered", name = "add", body = new { amount = 1 } } },
                });
                return run;
            }
            catch
            {
                await run.DisposeAsync();
                throw;
            }
        }

        public async ValueTask DisposeAsync()
        {
            await silo.DisposeAsync();
            await postgres.DisposeAsync();
        }

        internal async Task WarmUpAsync()
        {
            using var stop = new CancellationTokenSource(WarmUp);
            await Task.WhenAll(_loads.Select(load => load.SaturateAsync(callers: 16, stop.Token)));
        }

        internal async Task OverloadAsync(string phase)
        {
            var lease = await silo.Http.OkAsync(HttpMethod.Post, $"/v1/locks/{phase}/leases", new { owner = "test" });
            var (began, acknowledged, refused) = (Stopwatch.StartNew(), Acknowledged, Refused);
            using var stop = new CancellationTokenSource();
            Task[] tasks =
            [
                .. _loads.Select(load => load.OfferAsync(() => RateOf(load), stop.Token)),
                FollowCapacityAsync(stop.Token),
                RenewAsync($"/v1/locks/{phase}/leases/{lease.Text("leaseId")}", stop.Token),
            ];
            try
            {
                await Eventually.HoldsAsync(() => Refused > refused || _loads.Any(load => load.Wrong.Count > 0));
                await Task.WhenAll(Task.Delay(Length, Cancel), GoesOnAsync());
            }
            finally
            {
                await stop.CancelAsync();
                await Task.WhenAll(tasks);
                TestContext.Current.TestOutputHelper?.WriteLine(
                    $"{phase}: {Acknowledged - acknowledged} additions and {Refused - refused} refusals "
                    + $"in {began.Elapsed.TotalSeconds:0} s, at most {_capacity:0} additions a second");
            }

            var wrong = _loads.SelectMany(load => load.Wrong).ToList();
            Assert.True(wrong.Count == 0, $"{wrong.Count} wrong responses:\n{string.Join('\n', wrong.Take(5))}");

            // Sagas that were only started still run. A refused request that was executed would make the sum too large.
            await Eventually.HoldsAsync(async () => await SumAsync("load-%") >= Acknowledged);
            Assert.Equal(Acknowledged, await SumAsync("load-%"));
            Assert.Equal(0, await MetricAsync("actors_sweep_failures"));
        }

        /// <summary>
        /// A command costs little more than sending and refusing it. With four times the commands that the processors can finish, they
        /// would do nothing else. So the disk is the limit instead.
        /// </summary>
        private async Task SlowDownStoreAsync()
        {
            silo.Set("Actors:Storage:BatchRowsMax", "8");
            await postgres.ExecuteAsync("alter database actors set commit_siblings = 0", Cancel);
            await postgres.ExecuteAsync("alter database actors set commit_delay = 30000", Cancel);
        }

        private double RateOf(OpenLoad load) => Overload * Volatile.Read(ref _capacity) / _loads.Length / load.AdditionsPerRequest;

        /// <summary>The capacity is the best second so far. A silo that collapses does not get less work for it.</summary>
        private async Task FollowCapacityAsync(CancellationToken stop)
        {
            while (!stop.IsCancellationRequested)
            {
                var (watch, before) = (Stopwatch.StartNew(), Acknowledged);
                await Task.Delay(TimeSpan.FromSeconds(1), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (stop.IsCancellationRequested) return;
                Volatile.Write(ref _capacity, Math.Max(_capacity, (Acknowledged - before) / watch.Elapsed.TotalSeconds));
            }
        }

        private async Task RenewAsync(string lease, CancellationToken stop)
        {
            while (!stop.IsCancellationRequested)
            {
                await silo.Http.OkAsync(HttpMethod.Put, lease);
                await Task.Delay(TimeSpan.FromSeconds(1), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        /// <summary>Ends when an event was delivered, sweeps have run and more work was finished, all while the overload lasts.</summary>
        private async Task GoesOnAsync()
        {
            var sweeps = await MetricAsync("actors_sweep_duration_seconds_count");
            await silo.Http.OkAsync(HttpMethod.Post, $"/v1/locks/probe-{++_probes}/leases", new { owner = "test", ttlSeconds = 1 });
            await Eventually.HoldsAsync(async () => await SumAsync("delivered") == _probes);
            await Eventually.HoldsAsync(async () => await MetricAsync("actors_sweep_duration_seconds_count") > sweeps);
            var acknowledged = Acknowledged;
            await Eventually.HoldsAsync(() => Acknowledged > acknowledged + _capacity);
        }

        private async Task<long> SumAsync(string keys)
            => long.Parse(await postgres.ScalarAsync("actors", $"{Counters} '{keys}'", Cancel), CultureInfo.InvariantCulture);

        private async Task<double> MetricAsync(string name)
            => (await silo.Http.GetStringAsync("/metrics", Cancel)).Split('\n')
                .Where(line => line.StartsWith(name, StringComparison.Ordinal))
                .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
    }
}
