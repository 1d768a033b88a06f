using Actors.Sagas;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.GrainStepHost;

namespace Actors.Tests.Sagas;

/// <summary>Steps that call grains, and what grains and methods are told about their calls.</summary>
public sealed class GrainStepTests(GrainStepHost node) : IClassFixture<GrainStepHost>
{
    private static readonly (string Step, string Undo)[] Pairs =
    [
        ("book ada", "free ada"),
        ($"lock {Locker}", $"unlock {Locker}"),
        ("note", "erase"),
        ("take 7", "leave 7"),
        ("take -8", "leave -8"),
    ];

    private readonly Desk _desk = node.Desk = new();

    [Fact]
    public async Task Each_request_has_a_key_of_its_own_and_each_undo_names_that_of_its_step()
    {
        _desk.Answer = (name, _) => name == "pay" ? Refuse() : Task.CompletedTask;

        var saga = await ReachesAsync(await StartAsync<Visit>(), SagaStatus.Compensated);

        Assert.Equal(("pay", "no-way"), (saga.Error?.Step, saga.Error?.Code));
        Assert.Equal(11, _desk.Names.SelectMany(_desk.Of).Select(call => call.IdempotencyKey).Distinct().Count());
        Assert.All(Pairs, pair => Assert.Equal(_desk.Of(pair.Step).Single().IdempotencyKey, _desk.Of(pair.Undo).Single().Undoes));
        Assert.DoesNotContain(_desk.Names.SelectMany(_desk.Of), call => call.IsInDoubt);
        Assert.Equal(["pay"], _desk.Names.Where(name => _desk.Of(name).Single().IsRefusalFinal));
    }

    [Fact]
    public async Task A_repeat_has_the_same_key_and_is_in_doubt()
    {
        _desk.Answer = (_, call) => call.IsInDoubt ? Task.CompletedTask : Lose();

        var saga = await ReachesAsync(await StartAsync<Visit>(), SagaStatus.Completed);

        Assert.Equal("book ada", saga.ResultOf(Visit.Room));
        Assert.Equal(14, _desk.Names.Length);
        Assert.All(_desk.Names, name => Assert.Equal(_desk.Of(name)[0] with { IsInDoubt = true }, _desk.Of(name)[1]));
    }

    /// <summary>The first attempt can still arrive. Only the undo tells the target to turn it away.</summary>
    [Theory]
    [InlineData("book ada", "free ada")]
    [InlineData("note", "erase")]
    [InlineData("take -8", "leave -8")]
    public async Task A_step_that_is_refused_after_a_doubt_is_undone_in_doubt(string step, string undo)
    {
        _desk.Answer = (name, call) => name == step ? LoseAndRefuse(call) : Task.CompletedTask;

        await ReachesAsync(await StartAsync<Visit>(), SagaStatus.Compensated);

        Assert.Equal([undo], Pairs.Select(pair => pair.Undo).Where(name => _desk.Of(name).Any(call => call.IsInDoubt)));
        Assert.Equal(2, _desk.Of(step).Length);
    }

    [Fact]
    public async Task A_step_in_doubt_is_decided_before_another_grain_undoes_it()
    {
        _desk.Answer = (name, call) => name == "book ada" && !call.IsRefusalFinal ? Lose() : Task.CompletedTask;

        await ReachesAsync(await StartAsync<Visit>(new Guest(UndoAt: "porter")), SagaStatus.Compensated);

        Assert.Equal(["book ada", "book ada", "book ada", "free porter"], _desk.Names);
        Assert.False(_desk.Of("free porter").Single().IsInDoubt);
    }

    [Fact]
    public async Task An_operator_sees_the_call_in_doubt_and_a_retry_keeps_its_key()
    {
        _desk.Answer = (name, _) => name == "pay" ? Lose() : Task.CompletedTask;
        var handle = await StartAsync<Visit>();
        var call = Assert.Single((await ReachesAsync(handle, SagaStatus.Stuck)).Calls);

        _desk.Answer = (_, _) => Task.CompletedTask;
        await handle.RetryAsync(cancellationToken: Cancel);
        await ReachesAsync(handle, SagaStatus.Completed);

        Assert.Equal(("Desk", null, true), (call.TargetType, call.GrainKey, call.IsInDoubt));
        Assert.Equal([call.IdempotencyKey!], _desk.Of("pay").Select(one => one.IdempotencyKey).Distinct());
    }

    [Fact]
    public async Task An_operator_retries_a_refused_step_with_a_new_key()
    {
        _desk.Answer = (name, _) => name == "thank" && _desk.Of(name).Length == 1 ? Refuse() : Task.CompletedTask;
        var handle = await StartAsync<Visit>();
        await ReachesAsync(handle, SagaStatus.Stuck);

        await handle.RetryAsync(cancellationToken: Cancel);
        await ReachesAsync(handle, SagaStatus.Completed);

        Assert.Equal(2, _desk.Of("thank").Select(call => call.IdempotencyKey).Distinct().Count());
    }

    [Fact]
    public async Task A_call_in_doubt_is_not_repeated_at_another_grain()
    {
        _desk.Answer = (_, _) =>
        {
            _desk.Wing = "-east";
            return Lose();
        };

        var saga = await ReachesAsync(await StartAsync<Visit>(), SagaStatus.Stuck);

        Assert.Equal(SagaErrorCodes.RequestChanged, saga.Error?.Code);
        Assert.Equal(["book ada"], _desk.Names);
        Assert.Equal(("IRoomGrain", "ada-east"), (saga.Calls[0].TargetType, saga.Calls[0].GrainKey));
    }

    [Fact]
    public async Task A_call_in_doubt_is_not_repeated_after_the_lifetime_of_its_key()
    {
        _desk.Answer = (_, _) => Lose();
        var handle = await StartAsync<Forgetful>();
        await ReachesAsync(handle, SagaStatus.Stuck);
        await node.Host.AdvanceAsync(TimeSpan.FromHours(1));

        await handle.RetryAsync(cancellationToken: Cancel);

        Assert.Equal(SagaErrorCodes.DoubtExpired, (await ReachesAsync(handle, SagaStatus.Stuck)).Error?.Code);
        Assert.Single(_desk.Names);
    }

    [Fact]
    public async Task A_call_above_the_limit_waits_and_is_not_in_doubt()
    {
        var gate = new TaskCompletionSource();
        _desk.Answer = (_, _) => gate.Task;
        var first = await StartAsync<Limited>();
        await Eventually.HoldsAsync(() => _desk.Names.Length == 1, "the first call runs");
        var (cancelled, last) = (await StartAsync<Limited>(), await StartAsync<Limited>());

        await cancelled.CancelAsync(cancellationToken: Cancel);
        await ReachesAsync(cancelled, SagaStatus.Compensated);
        Assert.Single(_desk.Names);
        gate.SetResult();

        await ReachesAsync(last, SagaStatus.Completed);
        Assert.Equal([$"book {first.Id}", $"book {last.Id}"], _desk.Names);
        Assert.False(_desk.Of($"book {last.Id}").Single().IsInDoubt);
    }

    [Fact]
    public void Missing_services_and_grains_are_reported_at_the_start() => Assert.Collection(
        node.Host.SagaWarnings,
        warning => Assert.Matches("The step 'ask' needs System.IFormatProvider, which is not registered", warning),
        warning => Assert.Matches("The undo of the step 'ask' needs .*IRoomGrain.*use DoGrain or UndoGrain", warning),
        warning => Assert.Matches("The step 'call' needs .*IUnbuiltGrain, which no grain class implements", warning));

    [Theory]
    [InlineData("service", "IFormatProvider")]
    [InlineData("grain", "IUnbuiltGrain")]
    public async Task A_step_whose_target_is_missing_waits_for_a_build_without_a_doubt(string calls, string type)
    {
        var saga = await ReachesAsync(await StartAsync<Lacking>(new Guest(Calls: calls)), SagaStatus.Waiting);

        Assert.Equal((SagaErrorCodes.TargetMissing, false), (saga.Error?.Code, saga.IsInDoubt));
        Assert.Contains(type, saga.Error!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_step_whose_service_cannot_be_created_is_not_undone()
    {
        _desk.IsBroken = true;

        var saga = await ReachesAsync(await StartAsync<Visit>(), SagaStatus.Compensated);

        Assert.Equal(("note", "unavailable"), (saga.Error?.Step, saga.Error?.Code));
        Assert.Contains("No desk.", saga.Error!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    [SecondTier]
    public async Task The_timeout_of_a_grain_call_leaves_a_pivot_in_doubt()
    {
        var gate = new TaskCompletionSource();
        _desk.Answer = (_, _) => gate.Task;

        var saga = await ReachesAsync(await StartAsync<Hasty>(), SagaStatus.Stuck);
        gate.SetResult();

        Assert.Equal((SagaErrorCodes.Timeout, true), (saga.Error?.Code, saga.IsInDoubt));
        Assert.Contains("[ResponseTimeout]", saga.Error!.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain(saga.Id, saga.Error.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_start_that_gives_a_grain_an_empty_key_is_refused()
    {
        var refusal = await Assert.ThrowsAsync<ActorsException>(() => StartAsync<Visit>(new Guest(" ")));

        Assert.Contains("The key of the grain IRoomGrain is empty", refusal.Message, StringComparison.Ordinal);
    }

    private static Task Refuse() => throw new StepRefusedException("no-way", "No.");

    private static Task Lose() => throw new IOException("The reply is lost.");

    private static Task LoseAndRefuse(StepInvocation call) => call.IsInDoubt ? Refuse() : Lose();

    private static async Task<SagaDescription> ReachesAsync(SagaHandle handle, SagaStatus status)
    {
        SagaDescription? saga = null;
        await Eventually.HoldsAsync(async () => (saga = await handle.DescribeAsync(Cancel)).Status == status, $"the saga is {status}");
        return saga!;
    }

    private Task<SagaHandle> StartAsync<TSaga>(Guest? guest = null)
        where TSaga : SagaDefinition<Guest>
        => node.Host.Client.Sagas.StartAsync<TSaga>($"{Guid.NewGuid():N}", guest ?? new Guest(), cancellationToken: Cancel);
}
