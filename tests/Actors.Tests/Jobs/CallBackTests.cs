using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace Actors.Tests.Jobs;

/// <summary>A user's grain waits for a saga or a job that calls it back. The grain's key is also the id of that saga or job.</summary>
public sealed class CallBackTests(CallBackTests.Node node) : IClassFixture<CallBackTests.Node>
{
    private const string Explanation = "waits for a saga or job that calls it back";

    private static readonly TimeSpan StepTimeout = TimeSpan.FromMilliseconds(300);

    private static readonly SagaRetry Soon = new()
    {
        Attempts = 1000,
        Delay = TimeSpan.FromMilliseconds(10),
        DelayMax = TimeSpan.FromMilliseconds(10),
    };

    private ActorsClient Actors => node.Host.Client;

    [Theory]
    [InlineData("grain")]
    [InlineData("service")]
    public async Task The_wait_for_a_saga_fails_and_the_saga_completes(string way)
    {
        var waiting = node.Host.Grains.GetGrain<IBuyerGrain>(way).BuyAsync(way);

        var error = await EndOf(waiting);

        Assert.StartsWith("Deadlock: A grain of the type 'buyer' " + Explanation, error, StringComparison.Ordinal);
        var saga = Actors.Sagas.Get($"buy-by-{way}", way);
        Assert.Equal(SagaStatus.Completed, (await EndOf(saga.ResultAsync(Cancel))).Status);
        Assert.Contains(await saga.HistoryAsync(Cancel), entry => entry.Detail?.Contains(Explanation, StringComparison.Ordinal) is true);
    }

    [Fact]
    public async Task The_wait_fails_also_in_a_library_that_leaves_the_grains_scheduler()
    {
        var waiting = node.Host.Grains.GetGrain<IBuyerGrain>("library").BuyAsync("library");

        Assert.StartsWith("Deadlock: A grain of the type 'buyer' " + Explanation, await EndOf(waiting), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_in_the_background_goes_on_while_another_request_keeps_the_grain_busy()
    {
        var buyer = node.Host.Grains.GetGrain<IBuyerGrain>("background");
        await buyer.BuyAsync("background");
        var saga = Actors.Sagas.Get<BuyByService>("background");
        await Eventually.HoldsAsync(async () => (await saga.HistoryAsync(Cancel)).Any(entry => entry.Code == "timeout"));

        node.Calls.GetOrAdd("background", _ => new TaskCompletionSource()).SetResult();

        await EndOf(saga.ResultAsync(Cancel));
        Assert.Equal("Completed", await EndOf(buyer.BuyAsync("outcome")));
    }

    [Fact]
    public async Task The_wait_for_a_job_fails_when_orleans_gives_up_its_call()
    {
        var waiting = node.Host.Grains.GetGrain<IBuyerGrain>("job").BuyAsync("job");

        Assert.StartsWith("Deadlock: A grain of the type 'buyer' " + Explanation, await EndOf(waiting), StringComparison.Ordinal);

        var job = await JobHost.UntilAsync(Actors.Jobs.Get<Invoice>("job"), job => job.Error is not null);
        Assert.Contains(Explanation, job.Error!.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Succeeded")]
    [InlineData("Failed")]
    public async Task The_wait_for_a_job_that_does_not_call_back_returns_its_status(string status)
        => Assert.Equal(status, await EndOf(node.Host.Grains.GetGrain<IBuyerGrain>(status).BuyAsync("job")));

    [Fact]
    public async Task A_wait_with_a_limit_does_not_throw_and_each_attempt_has_the_explanation()
    {
        var waiting = node.Host.Grains.GetGrain<IBuyerGrain>("limited").BuyAsync("limited");

        Assert.StartsWith("A grain of the type 'buyer' " + Explanation, await EndOf(waiting), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("interleaved")]
    [InlineData("reentrant")]
    public async Task A_grain_that_takes_the_call_keeps_waiting_through_a_timeout(string way)
    {
        var grains = node.Host.Grains;
        var waiting = way == "reentrant"
            ? grains.GetGrain<IOpenBuyerGrain>(way).BuyAsync()
            : grains.GetGrain<IBuyerGrain>(way).BuyAsync(way);
        var saga = Actors.Sagas.Get<BuySlowly>(way);
        await Eventually.HoldsAsync(() => Task.FromResult(node.Calls.ContainsKey(way)));

        await Eventually.HoldsAsync(async () => (await saga.HistoryAsync(Cancel)).Any(entry => entry.Code == "timeout"));
        node.Calls[way].SetResult();

        Assert.Equal("Completed", await EndOf(waiting));
    }

    private static Task<T> EndOf<T>(Task<T> task) => task.WaitAsync(Eventually.DefaultTimeout, Cancel);

    public sealed class Node : SharedHost
    {
        /// <summary>What ends the slow call of each grain.</summary>
        internal ConcurrentDictionary<string, TaskCompletionSource> Calls { get; } = [];

        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(actors => actors
            .AddSaga<BuyByGrain>().AddSaga<BuyByService>().AddSaga<BuySlowly>().AddJob<SendInvoice>()
            .Services.AddSingleton(Calls));
    }

    internal sealed record Purchase;

    internal sealed record Invoice;

    internal sealed class SendInvoice(IGrainFactory grains) : IJob<Invoice>
    {
        public Task RunAsync(Invoice input, JobContext job, CancellationToken cancellationToken) => job.Id switch
        {
            "Succeeded" => Task.CompletedTask,
            "Failed" => throw new JobFailedException("The invoice is wrong."),
            _ => grains.GetGrain<IBuyerGrain>(job.Id).ConfirmQuicklyAsync(),
        };
    }

    [Saga("buy-by-grain")]
    internal sealed class BuyByGrain : SagaDefinition<Purchase>
    {
        protected override void Build(SagaBuilder<Purchase> saga) => saga.Pivot("confirm", step => step
            .DoGrain<IBuyerGrain>(x => x.Id, (buyer, _, _) => buyer.ConfirmAsync())
            .Timeout(StepTimeout)
            .Retry(Soon));
    }

    [Saga("buy-by-service")]
    internal sealed class BuyByService : SagaDefinition<Purchase>
    {
        protected override void Build(SagaBuilder<Purchase> saga) => saga.Pivot("confirm", step => step
            .Do<IGrainFactory>((grains, x, _) => grains.GetGrain<IBuyerGrain>(x.Id).ConfirmAsync())
            .Timeout(StepTimeout)
            .Retry(Soon));
    }

    [Saga("buy-slowly")]
    internal sealed class BuySlowly : SagaDefinition<Purchase>
    {
        protected override void Build(SagaBuilder<Purchase> saga) => saga.Pivot("confirm", step => step
            .Do<IGrainFactory>((grains, x, _) => x.Id == "reentrant"
                ? grains.GetGrain<IOpenBuyerGrain>(x.Id).ConfirmSlowlyAsync()
                : grains.GetGrain<IBuyerGrain>(x.Id).ConfirmSlowlyAsync())
            .Timeout(StepTimeout)
            .Retry(Soon));
    }
}

[Alias("Actors.Tests.IBuyerGrain")]
internal interface IBuyerGrain : IGrainWithStringKey
{
    /// <summary>Returns the end of the wait as text.</summary>
    [Alias("Buy"), ResponseTimeout("00:01:00")]
    Task<string> BuyAsync(string way);

    [Alias("Confirm"), ResponseTimeout("00:01:00")]
    Task ConfirmAsync();

    [Alias("ConfirmQuickly"), ResponseTimeout("00:00:00.5")]
    Task ConfirmQuicklyAsync();

    [Alias("ConfirmSlowly"), AlwaysInterleave, ResponseTimeout("00:01:00")]
    Task ConfirmSlowlyAsync();
}

[Alias("Actors.Tests.IOpenBuyerGrain")]
internal interface IOpenBuyerGrain : IGrainWithStringKey
{
    [Alias("Buy"), ResponseTimeout("00:01:00")]
    Task<string> BuyAsync();

    [Alias("ConfirmSlowly"), ResponseTimeout("00:01:00")]
    Task ConfirmSlowlyAsync();
}

[GrainType("buyer")]
internal sealed class BuyerGrain(ActorsClient actors, ConcurrentDictionary<string, TaskCompletionSource> calls) : Grain, IBuyerGrain
{
    private Task<SagaDescription>? _background;

    public async Task<string> BuyAsync(string way)
    {
        var id = this.GetPrimaryKeyString();
        try
        {
            if (way == "outcome") return $"{(await _background!).Status}";
            if (way == "job")
            {
                var job = await actors.Jobs.EnqueueAsync(new CallBackTests.Invoice(), new JobOptions { Id = id });
                return $"{(await job.WaitAsync()).Status}";
            }

            var definition = way switch
            {
                "interleaved" => "buy-slowly",
                "service" or "background" => "buy-by-service",
                _ => "buy-by-grain",
            };
            var saga = (await actors.Sagas.StartAsync(definition, id, "{}")).Handle;
            if (way == "limited") return await WaitForSecondFailureAsync(saga);
            if (way == "background")
            {
                _background = saga.ResultAsync();
                return "Started";
            }

            if (way == "library") return $"{(await Task.Run(() => saga.ResultAsync())).Status}";
            return $"{(await saga.ResultAsync()).Status}";
        }
        catch (ActorsException exception)
        {
            return $"{exception.Code}: {exception.Refusal.Detail}";
        }
    }

    public Task ConfirmAsync() => _background is null ? Task.CompletedTask : ConfirmSlowlyAsync();

    public Task ConfirmQuicklyAsync() => Task.CompletedTask;

    public Task ConfirmSlowlyAsync() => calls.GetOrAdd(this.GetPrimaryKeyString(), _ => new TaskCompletionSource()).Task;

    private static async Task<string> WaitForSecondFailureAsync(SagaHandle saga)
    {
        SagaDescription seen;
        do
        {
            seen = await saga.WaitAsync(TimeSpan.FromSeconds(1));
        }
        while (seen.Attempts < 2);
        return $"{seen.Error?.Detail}";
    }
}

[Reentrant]
internal sealed class OpenBuyerGrain(ActorsClient actors, ConcurrentDictionary<string, TaskCompletionSource> calls) : Grain, IOpenBuyerGrain
{
    public async Task<string> BuyAsync()
    {
        var saga = await actors.Sagas.StartAsync("buy-slowly", this.GetPrimaryKeyString(), "{}");
        return $"{(await saga.Handle.ResultAsync()).Status}";
    }

    public Task ConfirmSlowlyAsync() => calls.GetOrAdd(this.GetPrimaryKeyString(), _ => new TaskCompletionSource()).Task;
}
