using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Jobs;

/// <summary>A node whose jobs do what their text says, such as "hang" until the test ends them. Other texts succeed.</summary>
public sealed class KeyHost : SharedHost
{
    internal Syncs Runs { get; } = new();

    internal JobClient Jobs => Host.Client.Jobs;

    protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(Runs.AddTo);

    internal sealed record Sync(string Text);

    internal sealed record HeldSync(string Text, string Lock);

    internal sealed record DeskState;

    internal sealed record AskForSync(string Key, string Text) : ICommand<Desk>;

    internal sealed record AskForOtherSync : ICommand<Desk>;

    [Entity("desk")]
    internal sealed class Desk : Entity<DeskState>, IHandle<AskForSync>, IHandle<AskForOtherSync>
    {
        public HandlerResult Handle(AskForSync command)
            => Update(State).Enqueue(new Sync(command.Text), new() { Key = command.Key, Replace = true, Delay = TimeSpan.FromHours(1) });

        public HandlerResult Handle(AskForOtherSync command) => Update(State).Enqueue(new OtherModule.Sync("other"));
    }

    internal static class OtherModule
    {
        internal sealed record Sync(string Text);
    }

    internal sealed record Run(string Key, string Text, string IdempotencyKey, string? Tenant)
    {
        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    internal sealed class Syncs
    {
        internal ConcurrentQueue<Run> All { get; } = [];

        internal JobHost.ScopedLog Log { get; } = new();

        internal void AddTo(ActorsBuilder actors)
        {
            actors.AddEntity<Desk>();
            actors.AddJob<SyncJob, Sync>(job => job.Retry(attempts: 3, TimeSpan.FromMinutes(4)));
            actors.AddJob<SyncJob, HeldSync>(job => job.Hold(x => x.Input.Lock));
            actors.Services.AddSingleton(this).AddSingleton<ILoggerProvider>(Log).AddActorsFilter<EmptyFilter>();
        }

        internal List<Run> Of(string key) => [.. All.Where(run => run.Key == key)];

        internal List<string> TextsOf(string key) => Of(key).ConvertAll(run => run.Text);

        internal async Task<Run> UntilAsync(string key, int number)
        {
            await Eventually.HoldsAsync(() => Of(key).Count >= number, $"run {number} of {key} has begun");
            return Of(key)[number - 1];
        }
    }

    internal sealed class SyncJob(Syncs runs) : IJob<Sync>, IJob<HeldSync>
    {
        public Task RunAsync(HeldSync input, JobContext job, CancellationToken cancellationToken)
            => RunAsync(new Sync(input.Text), job, cancellationToken);

        public Task RunAsync(Sync input, JobContext job, CancellationToken cancellationToken)
        {
            var run = new Run(job.Id, input.Text, job.IdempotencyKey, ActorsContext.Current.GetValueOrDefault("tenant"));
            runs.All.Enqueue(run);
            return input.Text switch
            {
                "hang" => run.Ended.Task.WaitAsync(cancellationToken),
                "hang on" => run.Ended.Task,
                "throw" => throw new IOException("No answer."),
                "postpone" => throw new JobPostponedException(TimeSpan.FromDays(1)),
                "fail" => throw new JobFailedException("It bounced."),
                _ => Task.CompletedTask,
            };
        }
    }
}
