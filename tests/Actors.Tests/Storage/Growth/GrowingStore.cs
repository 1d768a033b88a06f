using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Support;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>A store on PostgreSQL with spares, whose moves a test carries out step by step.</summary>
internal sealed class GrowingStore : IAsyncDisposable
{
    private const int StepsMax = 2000;
    private const int AttemptsMax = 10;

    private readonly List<OpenStore> _silos = [];

    private GrowingStore(string[] addresses) => Addresses = addresses;

    internal string[] Addresses { get; }

    internal string[] Ids { get; private set; } = [];

    /// <summary>The first silo, which also moves the slots.</summary>
    internal OpenStore Silo => _silos[0];

    internal StoreGrowth Growth => Silo.Store.Growth;

    internal static async Task<GrowingStore> CreateAsync(SharedPostgres postgres, int founders = 1, int spares = 1)
    {
        var addresses = await Task.WhenAll(Enumerable.Range(0, founders + spares).Select(_ => postgres.CreateDatabaseAsync(Cancel)));
        await (await OnPostgresAsync(addresses[..founders])).DisposeAsync();
        return await OpenAsync(addresses);
    }

    internal static async Task<GrowingStore> OpenAsync(params string[] addresses)
    {
        var store = new GrowingStore(addresses);
        store.Ids = [.. (await store.StartSiloAsync()).Store.Growth.OpenIds];
        return store;
    }

    /// <summary>Returns keys of the slots that the first move of the first plan takes.</summary>
    internal static IEnumerable<string> MovedFirst(string prefix = "k")
        => Enumerable.Range(0, int.MaxValue).Select(n => $"{prefix}{n}").Where(key => Slots.Of(key) is >= 512 and < 576);

    internal async Task<OpenStore> StartSiloAsync(TimeSpan? lockTimeout = null)
    {
        // A step whose commit times out on a busy machine has an unknown outcome, and the test would not know where the move is.
        var options = Addresses
            .Select(address => new PostgresStorageOptions { ConnectionString = address, CommandTimeout = Eventually.DefaultTimeout })
            .ToList();
        foreach (var one in options) one.LockTimeout = lockTimeout ?? one.LockTimeout;
        _silos.Add(await OfAsync(TimeProvider.System, [.. options.Select(one => new PostgresDatabase(one))]));
        return _silos[^1];
    }

    /// <summary>With the longest pause, so that a busy machine does not set the move back.</summary>
    internal Task<PlanSummary> PlanAsync(PlanAction action, int database, LockMoves locks = LockMoves.None)
    {
        var request = new PlanRequest(action, Ids[database]) { Locks = locks, PauseMax = PlanRequest.PauseHighest };
        return RepeatAsync(() => Growth.PlanAsync(request, Cancel));
    }

    internal async Task RunAsync(PlanAction action, int database, LockMoves locks = LockMoves.None)
    {
        await PlanAsync(action, database, locks);
        await FinishAsync();
    }

    /// <summary>Runs a plan with these units alone, which is quicker than an equal share.</summary>
    internal async Task MoveAsync(int from, int to, UnitSet units)
    {
        await PlanAsync(PlanAction.Add, to);
        var view = await ViewAsync();
        var plan = view.Roster.Plan! with { Parts = [new PlanPart(Ids[from], Ids[to], units)] };
        var roster = view.Roster with { Version = view.Roster.Version + 1, Plan = plan };
        await Growth.Mover.ChangeAsync(view, LayoutChanges.SetRoster(view.Home, roster));
        await FinishAsync();
    }

    /// <summary>Moves all slots of the first database to the second.</summary>
    internal Task ReplaceFirstAsync(LockMoves locks)
        => MoveAsync(from: 0, to: 1, locks == LockMoves.None ? UnitSet.All.WithoutLocks : UnitSet.All);

    /// <summary>The database no longer has the store. Dropping it would wait for a checkpoint of the shared server.</summary>
    internal Task LoseAsync(int database) => SqlAsync(database, "alter schema actors rename to lost");

    internal async Task FinishAsync()
    {
        for (var steps = 0; await StepAsync(); steps++) Assert.True(steps < StepsMax, "The plan does not end.");
        Assert.True((await ViewAsync()).IsAtRest);
    }

    internal Task<StoreView> ViewAsync() => RepeatAsync(() => Growth.Views.ReadAsync(Cancel));

    internal Task<bool> StepAsync() => RepeatAsync(() => Growth.Worker.StepAsync(Cancel));

    /// <summary>Returns the step that would be next.</summary>
    internal async Task<(StoreView View, MoveStep Step)> StepUntilAsync(Func<StoreView, MoveStep?, bool> isReached)
    {
        for (var steps = 0; steps < StepsMax; steps++)
        {
            var view = await ViewAsync();
            var step = MoveMachine.Next(view);
            if (isReached(view, step)) return (view, step!);
            Assert.True(await StepAsync(), "The plan has stopped.");
        }

        throw new TimeoutException("The plan does not end.");
    }

    /// <summary>Stops when the source of a move is about to enter a stage.</summary>
    internal Task StepToAsync(MoveStage stage) => StepUntilAsync((_, step) => step switch
    {
        MoveStep.Change { Next.Move: { IsIncoming: false } move } => move.Stage == stage,
        MoveStep.Complete => stage == MoveStage.Given,
        _ => false,
    });

    internal Task<string> SqlAsync(int database, string sql) => OpenStore.SqlAsync(Addresses[database], sql);

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in _silos) await silo.DisposeAsync();
    }

    /// <summary>On a busy machine a database can miss the time for its answer. A mover tries again then too.</summary>
    private static async Task<T> RepeatAsync<T>(Func<Task<T>> attempt)
    {
        for (var number = 1; ; number++)
        {
            try
            {
                return await attempt();
            }
            catch (GrowthRefusedException refusal) when (refusal.InnerException is TimeoutException && number < AttemptsMax)
            {
                TestContext.Current.TestOutputHelper?.WriteLine(refusal.Message);
            }
        }
    }
}
