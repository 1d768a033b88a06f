using Actors.Locks;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Shop;

namespace Actors.Tests.Sagas;

/// <summary>Sagas with children and locks pass the lab with all faults.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(FamilyLabTests))]
public sealed class FamilyLabTests(FamilyLabTests.SharedLab shared) : IClassFixture<FamilyLabTests.SharedLab>
{
    private const SagaFaults Faults = SagaFaults.All | SagaFaults.Cancellations;

    private static readonly SagaSignal<Nod> Checked = new("checked");

    [Fact]
    public async Task Children_that_queue_for_a_lock_are_done_or_undone_whatever_fails()
    {
        var runs = await shared.Lab.VerifyAsync(run => DeliverAsync(run, "crates[0]/checked", "crates[1]/checked"), Faults);

        Assert.Equal(SagaStatus.Completed, runs[0].Saga.Status);
        Assert.Superset(
            new HashSet<string>
            {
                "the silo is killed after the call of 'crates[1]/unload'",
                "the silo is killed before write 1 of the child 'crates[0]' since the call of 'crates[0]'",
                "the reply to repeat 1 of the call of 'crates[0]' never comes",
                "the claim of 'gate' arrives after the saga has ended",
                "the saga is cancelled during repeat 1 of the claim of 'crates[1]/ramp'",
                "the saga is cancelled during the wait at 'gate' after the claim of 'gate'",
            },
            runs.Select(run => run.Fault).ToHashSet());
    }

    [Fact]
    public async Task A_child_without_its_signal_times_out_and_its_sibling_is_undone()
    {
        var runs = await shared.Lab.VerifyAsync(run => DeliverAsync(run, "crates[0]/checked"), SagaFaults.RepeatedCalls);

        Assert.All(runs, run => Assert.Equal(SagaErrorCodes.NoSignal, run.Saga.Error?.Code));
        Assert.Contains(runs, run => run.Fault == "the undo of 'crates[0]' arrives twice");
    }

    [Theory]
    [InlineData("refund", SagaStatus.Compensated, "the reply to the call of 'meal/undo/refund' never comes")]
    [InlineData("second claim", SagaStatus.Compensated, "the reply to the second claim of 'stove' never comes")]
    [InlineData("deadlock", SagaStatus.Compensated, "the reply to the claim of 'cook/stove' never comes")]
    [InlineData("retriable", SagaStatus.Completed, "the reply to the claim of 'last' never comes")]
    public async Task Nested_children_undos_and_deadlocks_pass(string story, SagaStatus end, string fault)
    {
        var go = new FamilyHost.Go();
        (string, object)[] dish = [("meal/dishes[0]/chosen", go), ("meal/dishes[0]/ready", go)];
        var runs = await shared.Lab.VerifyAsync(TestAsync, SagaFaults.LostReplies);

        Assert.Equal(end, runs[0].Saga.Status);
        Assert.Contains(runs, run => run.Fault == fault);

        Task TestAsync(SagaLabRun run)
        {
            if (story == "refund") shared.Log.Refused[$"{run.Id} bill"] = true;
            return story switch
            {
                "second claim" => run.ExecuteAsync<FamilyHost.Cook>(new FamilyHost.CookInput("stove", "oven"), ("boiled", go)),
                "deadlock" => run.ExecuteAsync<FamilyHost.Banquet>(new FamilyHost.BanquetInput("hall", Stove: "hall")),
                "retriable" => run.ExecuteAsync<Return>(new Load([]), ("crate/checked", new Nod())),
                _ => run.ExecuteAsync<FamilyHost.Feast>(new FamilyHost.FeastInput(), dish),
            };
        }
    }

    [Fact]
    public async Task Steps_and_children_without_an_undo_pass()
    {
        var runs = await shared.Lab.VerifyAsync(
            run => run.ExecuteAsync<Donation>(new Load([1, 2]), ("crates[0]/checked", new Nod())), Faults);

        Assert.All(runs, run => Assert.Equal(SagaStatus.Compensated, run.Saga.Status));
    }

    [Theory]
    [InlineData("crates[0]/cheked")]
    [InlineData("crates/checked")]
    [InlineData("gate/checked")]
    public async Task A_signal_that_no_child_waits_for_fails(string signal)
    {
        // The test takes no lease here. The run can end before its saga claims the lock, and the lab frees only claimed locks.
        var failure = await Assert.ThrowsAsync<SagaLabException>(
            () => shared.Lab.VerifyAsync(run => run.ExecuteAsync<Delivery>(new Load([1, 2]), (signal, new Nod()))));

        Assert.Contains($"No step waits for the signal '{signal}'", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wake_up_of_a_lock_is_repeated_after_a_conflict()
    {
        shared.ConflictsAtNextWake = true;

        var runs = await shared.Lab.VerifyAsync(run => DeliverAsync(run, "crates[0]/checked", "crates[1]/checked"), SagaFaults.None);

        Assert.False(shared.ConflictsAtNextWake);
        Assert.Equal(SagaStatus.Completed, runs[0].Saga.Status);
    }

    [Fact]
    public async Task A_write_of_an_outdated_lock_activation_does_not_change_when_the_lock_is_woken()
    {
        var results = shared.OutdatedWrites = [];
        try
        {
            var runs = await shared.Lab.VerifyAsync(run => DeliverAsync(run, "crates[0]/checked", "crates[1]/checked"), SagaFaults.None);

            Assert.Equal([WriteResult.Conflict], results.Distinct());
            Assert.Equal(SagaStatus.Completed, runs[0].Saga.Status);
        }
        finally
        {
            shared.OutdatedWrites = null;
        }
    }

    private static async Task DeliverAsync(SagaLabRun run, params string[] signals)
    {
        // The saga waits until this lease has expired. It could not be granted if the last run had left the lock taken.
        var job = new AcquireLock { RequestId = run.Id, Owner = "job", Ttl = TimeSpan.FromMinutes(5) };
        await run.Client.Locks.AcquireLeaseAsync("gate", job, wait: TimeSpan.Zero);
        var stock = run.Client.Entities.Get<Stock>("apple");
        await stock.ExecuteAsync(new Restock(10));

        var saga = await run.ExecuteAsync<Delivery>(new Load([1, 2]), [.. signals.Select(name => (name, (object)new Nod()))]);

        Assert.Equal(saga.Status == SagaStatus.Completed ? 7 : 10, (await stock.DescribeAsync())?.State.Available);
        await run.Client.Locks.AcquireLeaseAsync("ramp", job, wait: TimeSpan.Zero);
    }

    public sealed class SharedLab : IAsyncLifetime
    {
        internal SagaLab Lab { get; private set; } = null!;

        internal FamilyHost.Journal Log { get; } = new();

        internal bool ConflictsAtNextWake { get; set; }

        /// <summary>If set, an outdated write follows each wake-up of a lock, and its result is added.</summary>
        internal List<WriteResult>? OutdatedWrites { get; set; }

        public async ValueTask InitializeAsync() => Lab = await SagaLab.StartAsync(
            actors => actors.AddEntity<Stock>().AddSaga<Delivery>().AddSaga<Crate>().AddSaga<Return>().AddSaga<Donation>()
                .AddSaga<FamilyHost.Feast>().AddSaga<FamilyHost.Meal>().AddSaga<FamilyHost.Dish>().AddSaga<FamilyHost.Refund>()
                .AddSaga<FamilyHost.Cook>().AddSaga<FamilyHost.Banquet>(),
            silo => silo.AddIncomingGrainCallFilter(InjectConflictAsync).AddIncomingGrainCallFilter(InjectOutdatedWriteAsync)
                .Services.AddSingleton(Log));

        public ValueTask DisposeAsync() => Lab.DisposeAsync();

        private static bool WakesLock(IIncomingGrainCallContext call)
            => call is { Grain: ILockGrain, MethodName: nameof(IRecordGrain.WakeAsync) };

        private Task InjectConflictAsync(IIncomingGrainCallContext call)
        {
            if (!WakesLock(call) || !ConflictsAtNextWake) return call.Invoke();

            ConflictsAtNextWake = false;
            throw new RecordFaultException(ActorsErrorCode.Fenced, "Injected: another activation has written.");
        }

        private async Task InjectOutdatedWriteAsync(IIncomingGrainCallContext call)
        {
            await call.Invoke();
            if (!WakesLock(call) || OutdatedWrites is not { } results) return;

            var (kind, name) = GrainIds.RecordOf(call.TargetId);
            var key = RecordKey.Create(kind, name);
            var write = new RecordWrite { Key = key, Action = WriteAction.Update, ExpectedVersion = 0, Due = DueChange.Never };
            results.AddRange(await call.TargetContext.ActivationServices.GetRequiredService<IRecordDatabase>().CommitAsync([write]));
        }
    }

    internal sealed record Nod;

    internal sealed record Load(int[] Crates);

    internal sealed record CrateInput(int Apples) : ISagaInput<Crate>;

    [Saga("delivery")]
    internal sealed class Delivery : SagaDefinition<Load>
    {
        protected override void Build(SagaBuilder<Load> saga) => saga
            .Hold("gate", _ => "gate", gate => gate
                .ForEach("crates", x => x.Input.Crates, step => step
                    .DoSaga(x => $"{x.Id}-{x.Index}", x => new CrateInput(x.Item))
                    .Undo<Stock>(_ => "apple", x => new Release($"{x.Id}-{x.Index}"))));
    }

    /// <summary>Cannot go on without its child, or without its lock.</summary>
    [Saga("return")]
    internal sealed class Return : SagaDefinition<Load>
    {
        protected override void Build(SagaBuilder<Load> saga) => saga
            .Pivot("restock", step => step.Do<Stock>(_ => "apple", _ => new Restock(1)))
            .Hold("last", _ => "gate", gate => gate.Retriable("crate", step => step.DoSaga(x => x.Id, _ => new CrateInput(1))));
    }

    /// <summary>Takes nothing back.</summary>
    [Saga("donation")]
    internal sealed class Donation : SagaDefinition<Load>
    {
        protected override void Build(SagaBuilder<Load> saga) => saga
            .Compensatable("restock", step => step.Do<Stock>(_ => "apple", _ => new Restock(3)).WithoutUndo())
            .ForEach("crates", x => x.Input.Crates, step => step
                .DoSaga(x => $"{x.Id}-{x.Index}", x => new CrateInput(x.Item))
                .WithoutUndo());
    }

    [Saga("crate")]
    internal sealed class Crate : SagaDefinition<CrateInput>
    {
        protected override void Build(SagaBuilder<CrateInput> saga) => saga
            .Hold("ramp", _ => "ramp", ramp => ramp
                .Compensatable("unload", step => step
                    .Do<Stock>(_ => "apple", x => new Reserve(x.Id, x.Input.Apples))
                    .Undo<Stock>(_ => "apple", x => new Release(x.Id)))
                .WaitFor(Checked, TimeSpan.FromDays(30)));
    }
}
