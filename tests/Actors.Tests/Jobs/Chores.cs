using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Subscriptions;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Jobs;

/// <summary>Jobs, steps and subscribers that ignore their token, and run until the test ends them.</summary>
internal sealed class Chores
{
    private readonly ConcurrentQueue<Run> _runs = [];
    private readonly ConcurrentDictionary<string, bool> _quick = [];

    internal JobHost.ScopedLog Log { get; } = new();

    internal List<string> Begun => [.. _runs.Select(run => run.Id).Order()];

    internal List<Run> Running => [.. _runs.Where(run => !run.Ended.Task.IsCompleted)];

    internal void AddTo(ActorsBuilder actors)
    {
        actors.AddSaga<Errand>().AddSaga<Pair>().AddSaga<Many>().AddSaga<Narrow>().AddSaga<Outer>();
        actors.Services.AddSingleton(this).AddSingleton<ILoggerProvider>(Log).AddTransient<Worker>();
    }

    /// <summary>Lets later runs with these ids return at once.</summary>
    internal void Hurry(params string[] ids)
    {
        foreach (var id in ids) _quick[id] = true;
    }

    internal async Task<Run> UntilBegunAsync(string id, int attempt = 1)
    {
        await Eventually.HoldsAsync(() => _runs.Count(run => run.Id == id) >= attempt, $"attempt {attempt} of {id} has begun");
        return _runs.Where(run => run.Id == id).ElementAt(attempt - 1);
    }

    internal Task UntilLoggedAsync(string text)
        => Eventually.HoldsAsync(
            () => Log.Entries.Any(entry => entry.Text.Contains(text, StringComparison.Ordinal)), $"'{text}' is logged");

    internal sealed record Run(string Id, SiloAddress Silo, CancellationToken Token)
    {
        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal void Return() => Ended.TrySetResult();

        internal void Throw() => Ended.TrySetException(new OperationCanceledException(Token));

        internal Task UntilSignalledAsync() => Eventually.HoldsAsync(() => Token.IsCancellationRequested, $"{Id} is signalled");
    }

    public sealed record Chore(string Key = "acme");

    public sealed record ErrandInput : ISagaInput<Errand>;

    public sealed record OuterInput : ISagaInput<Outer>;

    public sealed record PairInput : ISagaInput<Pair>;

    public sealed record ManyInput : ISagaInput<Many>;

    public sealed record NarrowInput : ISagaInput<Narrow>;

    internal sealed class Worker(Chores chores, ILocalSiloDetails silo) : IJob<Chore>, ISubscriber
    {
        public Task RunAsync(Chore input, JobContext job, CancellationToken cancellationToken) => RunAsync(job.Id, cancellationToken);

        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
            => RunAsync(context.Event.Key, cancellationToken);

        internal Task RunAsync(string id, CancellationToken cancellationToken)
        {
            var run = new Run(id, silo.SiloAddress, cancellationToken);
            if (chores._quick.ContainsKey(id)) run.Return();
            chores._runs.Enqueue(run);
            return run.Ended.Task;
        }
    }

    [Saga("errand")]
    public sealed class Errand : SagaDefinition<ErrandInput>
    {
        protected override void Build(SagaBuilder<ErrandInput> saga) => saga
            .Pivot("first", step => step
                .Do<Worker>((worker, x, token) => worker.RunAsync($"{x.Id}.1", token))
                .Timeout(TimeSpan.FromHours(1)))
            .Retriable("second", step => step.Do<Worker>((worker, x, token) => worker.RunAsync($"{x.Id}.2", token)));
    }

    [Saga("outer")]
    public sealed class Outer : SagaDefinition<OuterInput>
    {
        protected override void Build(SagaBuilder<OuterInput> saga)
            => saga.Pivot("child", step => step.DoSaga<Errand>(x => x.Id, _ => new ErrandInput()));
    }

    [Saga("pair")]
    public sealed class Pair : SagaDefinition<PairInput>
    {
        protected override void Build(SagaBuilder<PairInput> saga) => saga.Parallel("both", group => group
            .Compensatable("left", step => step.Do<Worker>((worker, x, token) => worker.RunAsync($"{x.Id}.1", token)).WithoutUndo())
            .Compensatable("right", step => step.Do<Worker>((worker, x, token) => worker.RunAsync($"{x.Id}.2", token)).WithoutUndo()));
    }

    [Saga("many")]
    public sealed class Many : SagaDefinition<ManyInput>
    {
        protected override void Build(SagaBuilder<ManyInput> saga) => saga.ForEach<int>("all", _ => [1, 2], step => step
            .Parallelism(2)
            .Do<Worker>((worker, x, token) => worker.RunAsync($"{x.Id}.{x.Item}", token))
            .WithoutUndo());
    }

    [Saga("narrow")]
    public sealed class Narrow : SagaDefinition<NarrowInput>
    {
        protected override void Build(SagaBuilder<NarrowInput> saga) => saga.Pivot("only", step => step
            .Do<Worker>((worker, x, token) => worker.RunAsync(x.Id, token))
            .ConcurrencyMax(1)
            .Timeout(TimeSpan.FromMinutes(1)));
    }
}
