using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Overview;
using Actors.Sagas;
using Actors.Storage;
using Actors.Subscriptions;
using Actors.Sweeping;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Records;

/// <summary>A node that refuses to store secrets, as in a deployment without a key. Its one sweeper wakes one record at a time.</summary>
public sealed class BadRecordHost : SharedHost
{
    internal const string Damaged = "{damaged";
    internal const string Undecryptable = "$actors-secret:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

    /// <summary>An error that quotes what the store takes for a secret.</summary>
    internal const string QuotedSecret = """Unexpected {"$actors-secret":1}""";

    internal Scripts Script { get; } = new();

    internal ActorsClient Client => Host.Client;

    internal RecordStore Store => Host.Services.GetRequiredService<RecordStore>();

    internal Task<JobHandle> EnqueueAsync(object input, Action work, JobOptions? options = null)
    {
        var id = NewId();
        Script.Work[id] = (_, _, _) => Task.Run(work, CancellationToken.None);
        return Client.Jobs.EnqueueAsync(input, (options ?? new JobOptions()) with { Id = id }, Cancel);
    }

    /// <summary>Replaces the state of a row, and keeps all by which it is found.</summary>
    internal async Task DamageAsync(string kind, string id, string state)
    {
        var row = (await Store.ReadAsync(RecordKey.Create(kind, id), Cancel)).Record!;
        var write = new RecordWrite
        {
            Key = row.Key,
            Action = WriteAction.Update,
            ExpectedVersion = row.Version,
            State = state,
            Status = row.Status,
            Tags = row.Tags,
            KeepsFacets = true,
        };
        Assert.Equal(WriteResult.Committed, await Store.CommitAsync(write));
    }

    internal async Task PutAsync(
        string kind, string id, string state, string status, DueChange due = default, ImmutableArray<string> tags = default)
    {
        var key = RecordKey.Create(kind, id);
        var write = new RecordWrite
        {
            Key = key,
            Action = WriteAction.Insert,
            ExpectedVersion = (await Store.ReadAsync(key, Cancel)).Floor,
            State = state,
            Status = status,
            Due = due,
            Tags = tags.IsDefault ? [] : tags,
        };
        Assert.Equal(WriteResult.Committed, await Store.CommitAsync(write));
    }

    /// <summary>Waits until all parts of the cluster are checked, and a finding names a record, or none does.</summary>
    internal Task UntilReportedAsync(string id, bool isReported = true) => Eventually.StepAsync(
        async () =>
        {
            var report = await Host.Grains.GetGrain<IFindingGrain>("0").CheckAsync(Cancel);
            var names = report.Items.Any(finding => finding.Cause.Contains(id, StringComparison.Ordinal));
            return report.Unchecked.IsEmpty && names == isReported;
        },
        () => Host.AdvanceAsync(TimeSpan.FromSeconds(11)));

    protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
        actors =>
        {
            actors.AddEntity<Box>().AddSaga<Quoting>();
            actors.AddJob<Scripted, Fragile>(job => job.Retry(attempts: 2, TimeSpan.FromMilliseconds(1)));
            actors.AddJob<Scripted, Solo>(job => job.ConcurrencyMax(1));
            actors.Services.AddSingleton(Script).AddScoped<Tenant>().AddScoped<Quoter>();
            actors.Services.AddSubscriber<Quoter>("quoter", options => options.On("entity/box").Attempts = 1);
        },
        silo => silo.Services
            .PostConfigure<RecordStoreOptions>(store => store.IsProduction = true)
            .PostConfigure<SweepOptions>(sweeping => (sweeping.Sweepers, sweeping.RowsMax) = (1, 1)));

    public sealed record Fill(string Name) : ICommand<Box>;

    public sealed record Filled;

    public sealed record BoxState
    {
        public ImmutableDictionary<string, int> Items { get; init; } = ImmutableDictionary<string, int>.Empty;
    }

    [Entity("box")]
    public sealed class Box : Entity<BoxState>, IHandle<Fill>
    {
        public HandlerResult Handle(Fill command)
            => Update(new BoxState { Items = State.Items.SetItem(command.Name, 1) }).Emit(new Filled());
    }

    public sealed record Quote : ISagaInput<Quoting>;

    [Saga("quoting")]
    public sealed class Quoting : SagaDefinition<Quote>
    {
        protected override void Build(SagaBuilder<Quote> saga)
            => saga.Pivot("quote", step => step.Do<Quoter>((quoter, x, _) => quoter.ThrowAsync(x.Id)));
    }

    internal sealed class Quoter(Scripts script) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
            => context.Event.Key == "quoted" ? ThrowAsync(context.Event.Key) : Task.CompletedTask;

        internal Task ThrowAsync(string id)
        {
            script.Calls.Enqueue((id, ""));
            throw new FormatException(QuotedSecret);
        }
    }
}
