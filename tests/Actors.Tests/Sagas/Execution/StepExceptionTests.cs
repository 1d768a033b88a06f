using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace Actors.Tests.Sagas;

public sealed class StepExceptionTests(StepExceptionTests.Node node) : IClassFixture<StepExceptionTests.Node>
{
    [Theory]
    [InlineData("method", typeof(FormatException))]
    [InlineData("timeout-inside", typeof(TimeoutException))]
    [InlineData("undo", typeof(FormatException))]
    [InlineData("after-pivot", typeof(FormatException))]
    public async Task The_exception_of_a_method_is_a_warning_for_each_attempt_and_an_error_for_the_last(string bug, Type thrown)
    {
        await node.StartAsync(bug);

        await Eventually.HoldsAsync(() => node.EntriesOf(bug).Exists(entry => entry.Level == LogLevel.Error));
        var entries = node.EntriesOf(bug);
        Assert.Equal([LogLevel.Warning, LogLevel.Warning, LogLevel.Error], entries.Select(entry => entry.Level));
        Assert.All(entries, entry => Assert.IsType(thrown, entry.Exception));
        Assert.All(entries, entry => Assert.Contains(nameof(Code.Run), entry.Exception!.StackTrace, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("condition")]
    [InlineData("list")]
    [InlineData("event")]
    public async Task The_exception_of_a_definition_is_an_error(string bug)
    {
        await node.StartAsync(bug);

        await Eventually.HoldsAsync(() => node.EntriesOf(bug).Count > 0);
        var entry = Assert.Single(node.EntriesOf(bug));
        Assert.Equal(LogLevel.Error, entry.Level);
        Assert.Contains(nameof(Code.Run), entry.Exception!.StackTrace, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exception_after_the_timeout_of_its_attempt_is_a_warning()
    {
        var saga = await node.StartAsync("late");
        await node.Code.IsSlow.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        await node.Host.AdvanceAsync(Buggy.SlowTimeout);
        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).IsFinal);

        node.Code.MayThrow.SetResult();

        await Eventually.HoldsAsync(() => node.EntriesOf("late").Count > 0);
        var entry = Assert.Single(node.EntriesOf("late"));
        Assert.Equal((LogLevel.Warning, typeof(FormatException)), (entry.Level, entry.Exception!.GetType()));
    }

    [Fact]
    public async Task A_refusal_is_no_bug_and_has_no_stack_trace()
    {
        var saga = await node.StartAsync("refusal");

        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).IsFinal);
        Assert.Empty(node.EntriesOf("refusal"));
    }

    public sealed class Node : IAsyncLifetime
    {
        internal ActorsTestHost Host { get; private set; } = null!;

        internal Code Code { get; } = new();

        public async ValueTask InitializeAsync() => Host = await ActorsTestHost.StartAsync(
            actors => actors.AddSaga<Buggy>(),
            silo => silo.Services.AddSingleton(Code).AddLogging(logging => logging.AddFakeLogging()));

        public ValueTask DisposeAsync() => Host.DisposeAsync();

        internal async Task<SagaHandle> StartAsync(string bug)
        {
            await Host.Client.Sagas.StartAsync(bug, new Bug(), cancellationToken: Cancel);
            return Host.Client.Sagas.Get("buggy", bug);
        }

        /// <summary>The entries about a saga that have an exception.</summary>
        internal List<FakeLogRecord> EntriesOf(string bug) =>
        [
            .. Host.Services.GetFakeLogCollector().GetSnapshot()
                .Where(entry => entry.Exception is not null && entry.Message.Contains($"buggy/{bug}'", StringComparison.Ordinal)),
        ];
    }

    internal sealed record Checked(bool IsFine);

    internal sealed record Bug : ISagaInput<Buggy>;

    /// <summary>The saga's id says where it throws.</summary>
    internal sealed class Code
    {
        internal TaskCompletionSource IsSlow { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource MayThrow { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal static bool Run(string id, string place) => (id, place) switch
        {
            ("timeout-inside", "method") => throw new TimeoutException("The database did not answer."),
            ("refusal" or "undo", "pivot") => throw new StepRefusedException("sold-out", "There is none."),
            _ when id == place => throw new FormatException("A bug."),
            _ => true,
        };

        internal async Task RunSlowlyAsync(string id)
        {
            if (id != "late") return;
            IsSlow.SetResult();
            await MayThrow.Task;
            Run(id, "late");
        }
    }

    [Saga("buggy")]
    internal sealed class Buggy : SagaDefinition<Bug>
    {
        internal static readonly TimeSpan SlowTimeout = TimeSpan.FromMinutes(5);

        private static readonly SagaRetry Thrice = new() { Attempts = 3, Delay = TimeSpan.FromMilliseconds(1), DelayFactor = 1 };

        protected override void Build(SagaBuilder<Bug> saga) => saga
            .Query("slow", step => step
                .Do<Code>((code, x, _) => code.RunSlowlyAsync(x.Id)).Timeout(SlowTimeout).Retry(Thrice with { Attempts = 1 }))
            .Compensatable("book", step => step
                .Do<Code>((_, x, _) => Call(x.Id, "method")).Retry(Thrice)
                .Undo<Code>((_, x, _) => Call(x.Id, "undo")).RetryUndo(Thrice))
            .When("check", x => Code.Run(x.Id, "condition"), then => then
                .ForEach("each", x => new[] { Code.Run(x.Id, "list") }, step => step
                    .Do<Code>((_, _, _) => Task.CompletedTask)
                    .Undo<Code>((_, _, _) => Task.CompletedTask)))
            .Emit(x => new Checked(Code.Run(x.Id, "event")))
            .Pivot("pay", step => step.Do<Code>((_, x, _) => Call(x.Id, "pivot")))
            .Retriable("mail", step => step.Do<Code>((_, x, _) => Call(x.Id, "after-pivot")).Retry(Thrice));

        private static Task Call(string id, string place) => Task.FromResult(Code.Run(id, place));
    }
}
