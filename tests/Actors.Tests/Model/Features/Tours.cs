using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;
using Actors.Locks;
using Actors.Sagas;

namespace Actors.Tests.Model.Features;

/// <summary>Tours that hold one of two buses while their children book the legs. A leg holds the desk until it is confirmed.</summary>
internal sealed class Tours : Feature
{
    private const string Bus = "bus";
    private const string Desk = "desk";
    private const int Buses = 2;

    private static readonly Dictionary<string, int> Permits = new() { [Bus] = Buses, [Desk] = 1 };
    private static readonly SagaSignal<Go> Confirmed = new("confirmed");

    private readonly List<Trip> _open = [];
    private readonly Dictionary<(string Lock, long Token), string> _owners = [];

    internal override void AddTo(ActorsBuilder actors) => actors.AddEntity<Itinerary>().AddSaga<Tour>().AddSaga<Leg>();

    [Step(3)]
    internal async Task Start(ModelAccount account, int choice)
    {
        // Several at once, so that they queue for the locks.
        for (var index = 0; index <= choice % 3; index++)
        {
            var trip = new Trip(World.NewName("tour"), legs: 1 + ((choice + index) % 2));
            _open.Add(trip);
            if (choice % 4 == 0) LoseCommit(trip, choice / 4);
            await Client.Sagas.StartAsync<Tour>(trip.Id, new Route([.. trip.Legs]));
        }

        if (choice % 2 == 1) await World.SettleAsync();
    }

    [Step(2)]
    internal Task Confirm(ModelAccount account, int choice) => WithTripAsync(choice, trip => ConfirmAsync(SagaOf(trip, choice)));

    [Step(3)]
    internal Task Act(ModelAccount account, int choice) => WithTripAsync(choice, trip =>
    {
        SagaVerb[] verbs =
            [SagaVerb.Cancel, SagaVerb.Pause, SagaVerb.Terminate, SagaVerb.Resume, SagaVerb.Cancel, SagaVerb.Retry, SagaVerb.Pause];
        return ActAsync(trip, SagaOf(trip, choice), verbs[choice % verbs.Length]);
    });

    [Step]
    internal async Task Break(ModelAccount account, int choice)
    {
        var name = choice % 2 == 0 ? Bus : Desk;
        if ((await Client.Locks.DescribeAsync(name)).Holders is not [var holder, ..]) return;
        try
        {
            await TryAsync(() => Client.Locks.BreakAsync(name, holder.FencingToken, "The model breaks it."));
        }
        catch (ActorsException refusal) when (refusal.Code == ActorsErrorCode.InvalidRequest)
        {
            var hasChild = name == Bus && refusal.Message.Contains("child 'leg/", StringComparison.Ordinal);
            World.Require(hasChild, "A break is refused only while a child may run under the lock", refusal.Message);
        }

        await CheckHoldersAsync();
    }

    internal override async Task<bool> RepairAsync()
    {
        // The tours pass the locks one after another, and a leg can be confirmed only when it exists.
        for (var round = 0; round < _open.Count; round++)
        {
            if (!await RepairAllAsync()) return false;
            await World.SettleAsync();
            await CheckHoldersAsync();
        }

        return await RepairAllAsync();
    }

    internal override async Task CheckAsync()
    {
        foreach (var trip in _open)
        {
            var sagas = await DescribeAsync(trip);
            var all = string.Join("; ", sagas.Select(saga => $"{saga.Id} is {saga.Status} at {saga.Step}: {saga.Error}"));
            World.Require(sagas.All(saga => saga.IsFinal), "A saga and its children end", all);
            World.Require(trip.Ends.Contains(sagas[0].Status), "A parent completes unless an operator stops it or a child", all);

            var entries = (await Client.Entities.Get<Itinerary>(trip.Id).DescribeAsync())?.State.Entries ?? [];
            var isRight = AreRight(trip, sagas[0].Status, entries);
            World.Require(isRight, "Each child's effect happens once, or is undone once", $"{string.Join(", ", entries)}. {all}");
        }

        foreach (var name in _open.Count == 0 ? [] : Permits.Keys.ToList())
        {
            var found = await Client.Locks.DescribeAsync(name, new DescribeLock(Waiters: true));
            string[] owners = [.. found.Holders.Select(holder => holder.Owner), .. found.Waiters.Select(waiter => waiter.Owner)];
            World.Require(owners is [], "No saga that has ended holds a lock or waits for one", $"{name}: {string.Join(", ", owners)}");
        }

        _open.Clear();
    }

    private static bool AreRight(Trip trip, SagaStatus end, ImmutableList<string> entries)
    {
        if (entries.Distinct().Count() != entries.Count) return false;
        var booked = trip.Legs.Where(leg => entries.Contains($"book {leg}")).ToHashSet();
        var cancelled = trip.Legs.Where(leg => entries.Contains($"cancel {leg}")).ToHashSet();
        if (cancelled.Any(leg => !booked.Contains(leg) || entries.IndexOf($"cancel {leg}") < entries.IndexOf($"book {leg}"))) return false;
        return end switch
        {
            SagaStatus.Completed => booked.Count == trip.Legs.Length && cancelled.Count == 0 && entries.Contains("pay"),
            SagaStatus.Compensated => booked.SetEquals(cancelled) && !entries.Contains("pay"),
            _ => true,
        };
    }

    /// <summary>Returns false if the request was refused because its target is not there yet, or has moved on.</summary>
    private static async Task<bool> TryAsync(Func<Task> request)
    {
        try
        {
            await request();
            return true;
        }
        catch (ActorsException exception) when (exception.Code is ActorsErrorCode.NotFound or ActorsErrorCode.SagaActionConflict
            or ActorsErrorCode.SagaNotCancellable or ActorsErrorCode.PreconditionFailed)
        {
            return false;
        }
    }

    private static Task<bool> ConfirmAsync(SagaHandle saga) => TryAsync(() => saga.SignalAsync(Confirmed, new Go()));

    private async Task ActAsync(Trip trip, SagaHandle saga, SagaVerb verb)
    {
        if (!await TryAsync(() => saga.ActAsync(new ActOnSaga { Verb = verb, RequestId = World.NewName("action") }))) return;
        if (verb == SagaVerb.Terminate) trip.Ends.Add(SagaStatus.Terminated);
        if (verb == SagaVerb.Cancel) trip.Ends.Add(SagaStatus.Compensated);
        if (verb is SagaVerb.Cancel or SagaVerb.Terminate) trip.Ends.Remove(SagaStatus.Completed);
    }

    private async Task<bool> RepairAllAsync()
    {
        var isUnderWay = false;
        foreach (var trip in _open)
        {
            foreach (var saga in (await DescribeAsync(trip)).Where(saga => !saga.IsFinal))
            {
                isUnderWay = true;
                var handle = Client.Sagas.Get(saga.Definition, saga.Id);
                SagaVerb? verb = saga switch
                {
                    { Status: SagaStatus.Paused } => SagaVerb.Resume,
                    { Status: SagaStatus.Stuck, Error.Code: SagaErrorCodes.LockBroken } => SagaVerb.Retry,
                    { Status: SagaStatus.Stuck, Error.Code: SagaErrorCodes.ChildTerminated } => SagaVerb.Terminate,
                    _ => null,
                };
                if (verb is not null) await ActAsync(trip, handle, verb.Value);
                await ConfirmAsync(handle);
            }
        }

        return isUnderWay;
    }

    /// <summary>Sagas that show the same token in two rounds of reads have all had it between these rounds.</summary>
    private async Task CheckHoldersAsync()
    {
        var before = await HoldersAsync();
        var holders = before.Intersect(await HoldersAsync()).ToList();
        var detail = string.Join(", ", holders);
        var fit = holders.CountBy(holder => holder.Lock).All(count => count.Value <= Permits[count.Key]);
        World.Require(fit, "No more sagas hold a lock than it has permits", detail);
        foreach (var (name, token, saga) in holders)
        {
            _owners.TryAdd((name, token), saga);
            World.Require(_owners[(name, token)] == saga, "No two sagas get the same fencing token", detail);
        }
    }

    private async Task<List<(string Lock, long Token, string Saga)>> HoldersAsync()
    {
        List<SagaDescription> sagas = [];
        foreach (var trip in _open) sagas.AddRange(await DescribeAsync(trip));
        var holders =
            from saga in sagas
            from held in saga.Locks
            where held.FencingToken is not null
            select (held.Name, held.FencingToken!.Value, saga.Id);
        return [.. holders];
    }

    /// <summary>The tour, and then those of its legs that exist.</summary>
    private async Task<List<SagaDescription>> DescribeAsync(Trip trip)
    {
        List<SagaDescription> sagas = [await Client.Sagas.Get<Tour>(trip.Id).DescribeAsync()];
        foreach (var leg in trip.Legs) await TryAsync(async () => sagas.Add(await Client.Sagas.Get<Leg>(leg).DescribeAsync()));
        return sagas;
    }

    private SagaHandle SagaOf(Trip trip, int choice)
        => choice / 2 % 3 == 0 ? Client.Sagas.Get<Leg>(trip.Legs[choice % trip.Legs.Length]) : Client.Sagas.Get<Tour>(trip.Id);

    private async Task WithTripAsync(int choice, Func<Trip, Task> act)
    {
        if (_open.Count == 0) return;
        var trip = _open[choice / 6 % _open.Count];
        if (choice % 5 == 0) LoseCommit(trip, choice / 5);
        await act(trip);
        await CheckHoldersAsync();
    }

    /// <summary>A tour and its itinerary have the same id.</summary>
    private void LoseCommit(Trip trip, int choice)
    {
        string[] keys = [trip.Id, Bus, Desk, trip.Legs[0], trip.Legs[^1]];
        if (choice % 3 == 0) World.Host.LoseChange(keys[choice % keys.Length]);
        else World.Host.LoseReply(keys[choice % keys.Length]);
    }

    internal sealed record Go;

    internal sealed record Route(ImmutableArray<string> Legs);

    internal sealed record LegInput(string Tour) : ISagaInput<Leg>;

    internal sealed record Note(string Entry) : ICommand<Itinerary, int>;

    internal sealed record ItineraryState
    {
        public ImmutableList<string> Entries { get; init; } = [];
    }

    [Entity("itinerary")]
    internal sealed class Itinerary : Entity<ItineraryState>, IHandle<Note, int>
    {
        public HandlerResult<int> Handle(Note command)
            => Update(State with { Entries = State.Entries.Add(command.Entry) }, State.Entries.Count);
    }

    [Saga("tour")]
    internal sealed class Tour : SagaDefinition<Route>
    {
        protected override void Build(SagaBuilder<Route> saga) => saga
            .Hold(Bus, _ => Bus, Buses, bus => bus
                .ForEach("legs", x => x.Input.Legs, step => step
                    .DoSaga(x => x.Item, x => new LegInput(x.Id))
                    .Undo<Itinerary>(x => x.Id, x => new Note($"cancel {x.Item}"))))
            .WaitFor(Confirmed, TimeSpan.FromDays(365))
            .Pivot("pay", step => step.Do<Itinerary>(x => x.Id, _ => new Note("pay")));
    }

    [Saga("leg")]
    internal sealed class Leg : SagaDefinition<LegInput>
    {
        protected override void Build(SagaBuilder<LegInput> saga) => saga
            .Hold(Desk, _ => Desk, desk => desk
                .Compensatable("book", step => step
                    .Do<Itinerary>(x => x.Input.Tour, x => new Note($"book {x.Id}"))
                    .Undo<Itinerary>(x => x.Input.Tour, x => new Note($"cancel {x.Id}")))
                .WaitFor(Confirmed, TimeSpan.FromDays(365)));
    }

    private sealed class Trip(string id, int legs)
    {
        internal string Id => id;

        internal string[] Legs { get; } = [.. Enumerable.Range(0, legs).Select(leg => $"{id}-{leg}")];

        /// <summary>The ends that the actions so far allow.</summary>
        internal HashSet<SagaStatus> Ends { get; } = [SagaStatus.Completed];
    }
}
