using System.Collections.Concurrent;
using Actors.Calls;
using Actors.Testing;
using Actors.Tests.Support;
using Actors.Tests.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;
using Orleans.Configuration;
using Orleans.Runtime.Placement;
using Orleans.Storage;
using Orleans.TestingHost;

namespace Actors.Tests.Calls;

/// <summary>Calls to a grain of the application's, whose test decides what each attempt does.</summary>
public sealed class RepeatableTests(RepeatableTests.Node node) : IClassFixture<RepeatableTests.Node>
{
    private readonly Guid _key = Guid.NewGuid();

    public static TheoryData<Exception> Interruptions =>
    [
        new SiloUnavailableException(),
        new TimeoutException(),
        new OperationCanceledException(),
        new InconsistentStateException("Another activation has written."),
        new ActorsException(new Refusal(ActorsErrorCode.OutcomeUnknown, "Unknown.")),
    ];

    public static TheoryData<Exception> Answers =>
    [
        new InvalidOperationException("No."),
        new OrleansException("Error from storage provider.", new ArgumentException("The state is too large.")),
        new TimeoutException("The lock is held.", new ActorsException(new Refusal(ActorsErrorCode.LockHeld, "Held."))),
        new ActorsException(new Refusal(ActorsErrorCode.Overloaded, "Too much.")),
    ];

    private IScriptedGrain Grain => node.Host.Grains.GetGrain<IScriptedGrain>(_key);

    [Theory]
    [MemberData(nameof(Interruptions))]
    public async Task An_interrupted_call_is_repeated_with_its_id_and_its_arguments(Exception interruption)
    {
        var script = Script.For(_key, (attempt, _) => attempt < 3 ? Task.FromException(interruption) : Task.CompletedTask);

        Assert.Equal(6, await Grain.SumAsync([1, 2, 3], Cancel));

        Assert.Equal(3, script.Ids.Count);
        Assert.Single(script.Ids.Distinct());
    }

    [Theory]
    [MemberData(nameof(Answers))]
    public async Task Another_exception_of_the_grain_reaches_the_caller_at_once(Exception answer)
    {
        var script = Script.For(_key, (_, _) => Task.FromException(answer));

        await Assert.ThrowsAsync(answer.GetType(), () => Grain.SumAsync([], Cancel));

        Assert.Single(script.Ids);
    }

    [Fact]
    public async Task A_method_without_the_attribute_is_not_repeated_and_has_no_id()
    {
        var script = Script.For(_key, (_, _) => Task.FromException(new SiloUnavailableException()));

        await Assert.ThrowsAsync<SiloUnavailableException>(Grain.PlainAsync);

        Assert.Equal([Script.NoId], script.Ids);
    }

    [Fact]
    public async Task Each_call_has_an_id_of_its_own_also_one_that_a_repeatable_method_makes()
    {
        var inner = Guid.NewGuid();
        var outerScript = Script.For(_key, (_, _) => Task.CompletedTask);
        var innerScript = Script.For(inner, (attempt, _) => attempt == 1 ? Task.FromException(new TimeoutException()) : Task.CompletedTask);

        await Grain.RelayAsync(inner);
        await Grain.SumAsync([], Cancel);

        var (outer, relayed) = (outerScript.Ids.ToArray(), innerScript.Ids.ToArray());
        Assert.Equal([relayed[0], relayed[0], Script.NoId], relayed);
        Assert.Distinct([outer[0], outer[1], relayed[0]]);
        Assert.Equal([Grain.GetGrainId()], innerScript.Callers.Distinct());
    }

    [Fact]
    public async Task The_callers_token_reaches_a_repeat()
    {
        using var caller = new CancellationTokenSource();
        var cancelled = new TaskCompletionSource();
        var script = Script.For(_key, (attempt, token) => attempt == 1 ? Task.FromException(new TimeoutException()) : HangAsync(token));
        var call = Grain.SumAsync([], caller.Token);
        await Eventually.HoldsAsync(() => script.Ids.Count == 2);

        await caller.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        await cancelled.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        async Task HangAsync(CancellationToken token)
        {
            await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancelled.SetResult();
        }
    }

    [Fact]
    [SecondTier]
    public async Task A_clients_slow_call_keeps_its_first_answer_and_a_lost_one_outlives_the_crash_of_its_silo()
    {
        await using var cluster = await FaultCluster.StartAsync(3);
        var never = new TaskCompletionSource().Task;
        var (slowKey, slowEnd) = (Guid.NewGuid(), new TaskCompletionSource());
        var lost = Script.For(_key, (attempt, _) => attempt == 1 ? never : Task.CompletedTask);
        var slow = Script.For(slowKey, (attempt, _) => attempt == 1 ? slowEnd.Task : never);
        var slowCall = CallOn(cluster, cluster.Silos[0], slowKey);
        await Eventually.HoldsAsync(() => slow.Ids.Count == 1);
        cluster.Client.ServiceProvider.GetRequiredService<SiloLosses>().Announce();
        await Eventually.HoldsAsync(() => slow.Ids.Count > 1);
        slowEnd.SetResult();
        Assert.Equal(7, await slowCall.WaitAsync(Eventually.DefaultTimeout, Cancel));

        var lostCall = CallOn(cluster, cluster.Silos[2], _key);
        await Eventually.HoldsAsync(() => lost.Ids.Count == 1);
        await cluster.CrashSiloAsync(cluster.Silos[2]);

        Assert.Equal(7, await lostCall.WaitAsync(Eventually.DefaultTimeout, Cancel));
        Assert.Single(lost.Ids.Distinct());
    }

    [Fact]
    public void The_attribute_is_refused_where_it_has_no_effect()
    {
        var types = new GrainTypeOptions { Classes = { typeof(Misplaced) }, Interfaces = { typeof(IMisplaced) } };

        var faults = new RepeatableMethods(Options.Create(types)).FindFaults();

        string[] expected =
        [
            "[Repeatable] has no effect on Misplaced.OnlyInClassAsync, because callers see only the grain's interface. Move it there.",
            "IMisplaced.TellAsync cannot be repeated, because its caller gets no answer. Remove [Repeatable].",
            "IMisplaced.Stream cannot be repeated, because it does not return a Task or a ValueTask. Remove [Repeatable].",
        ];
        Assert.Equal(expected, faults);
    }

    private static Task<int> CallOn(InProcessTestCluster cluster, InProcessSiloHandle silo, Guid key)
    {
        RequestContext.Set(IPlacementDirector.PlacementHintKey, silo.SiloAddress);
        return cluster.Client.GetGrain<IScriptedGrain>(key).SumAsync([7], Cancel);
    }

    public sealed class Node : SharedHost
    {
        protected override Task<ActorsTestHost> StartAsync()
            => ActorsTestHost.StartAsync(silo: silo => silo.Services.AddSingleton<IIncomingGrainCallFilter, CallerNote>());
    }

    private sealed class CallerNote : IIncomingGrainCallFilter
    {
        public Task Invoke(IIncomingGrainCallContext context)
        {
            if (context.Grain is ScriptedGrain) Script.Of(context.TargetId.GetGuidKey()).Callers.Enqueue(context.SourceId);
            return context.Invoke();
        }
    }

    // Not a grain, or no silo of this suite would start.
    private interface IMisplaced
    {
        Task OnlyInClassAsync();

        [Repeatable]
        Task InBothAsync();

        [Repeatable, OneWay]
        Task TellAsync() => Task.CompletedTask;

        [Repeatable]
        IAsyncEnumerable<int> Stream() => AsyncEnumerable.Empty<int>();
    }

    private sealed class Misplaced : IMisplaced
    {
        [Repeatable]
        public Task OnlyInClassAsync() => Task.CompletedTask;

        [Repeatable]
        public Task InBothAsync() => Task.CompletedTask;
    }
}

[Alias("Actors.Tests.Calls.IScriptedGrain")]
internal interface IScriptedGrain : IGrainWithGuidKey
{
    [Alias("Sum"), Repeatable, ResponseTimeout("00:01:00")]
    Task<int> SumAsync(List<int> numbers, CancellationToken cancellationToken);

    [Alias("Relay"), Repeatable]
    ValueTask RelayAsync(Guid other);

    [Alias("Plain")]
    Task PlainAsync();
}

[Reentrant]
internal sealed class ScriptedGrain : Grain, IScriptedGrain
{
    public async Task<int> SumAsync(List<int> numbers, CancellationToken cancellationToken)
    {
        var sum = numbers.Sum();
        numbers.Clear();
        await Script.Of(this.GetPrimaryKey()).RunAsync(cancellationToken);
        return sum;
    }

    public async ValueTask RelayAsync(Guid other)
    {
        await GrainFactory.GetGrain<IScriptedGrain>(other).SumAsync([], CancellationToken.None);
        await GrainFactory.GetGrain<IScriptedGrain>(other).PlainAsync();
        await PlainAsync();
    }

    public Task PlainAsync() => Script.Of(this.GetPrimaryKey()).RunAsync(CancellationToken.None);
}

internal sealed class Script(Func<int, CancellationToken, Task> attempts)
{
    internal const string NoId = "none";

    private static readonly ConcurrentDictionary<Guid, Script> All = [];

    internal ConcurrentQueue<string> Ids { get; } = [];

    internal ConcurrentQueue<GrainId?> Callers { get; } = [];

    internal static Script For(Guid grain, Func<int, CancellationToken, Task> attempts) => All[grain] = new Script(attempts);

    internal static Script Of(Guid grain) => All[grain];

    internal Task RunAsync(CancellationToken cancellationToken)
    {
        var id = NoId;
        var refusal = Record.Exception(() => id = RepeatableCall.RequestId);
        Assert.True(refusal is null or InvalidOperationException);
        Ids.Enqueue(id);
        return attempts(Ids.Count, cancellationToken);
    }
}
