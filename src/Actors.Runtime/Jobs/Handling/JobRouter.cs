using Actors.Attempts;
using Actors.Calls;
using Actors.Erasure;
using Actors.Hosting;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Runtime.Services;
using Orleans.Services;

namespace Actors.Jobs;

/// <inheritdoc cref="IJobGrain"/>
[StatelessWorker, Reentrant, GrainType(GrainTypes.Job)]
internal sealed class JobGrain(JobRouter router, JobSilos silos) : WorkerGrain, IJobGrain
{
    public Task<JobReply> ExecuteAsync(JobCommand command, CancellationToken cancellationToken)
        => router.SendAsync(command, cancellationToken);

    public Task<JobReply> PollAsync(JobCommand command, CancellationToken cancellationToken)
        => router.SendAsync(command, cancellationToken);

    public Task<TimeSpan> FindRetentionAsync(string name, CancellationToken cancellationToken)
        => silos.FindRetentionAsync(name, cancellationToken);
}

/// <summary>
/// Leads a command to a silo that has the job's class. If another silo has claimed the job, the command goes on to that one, because only
/// it can signal the method. Sweepers, locks and purges reach jobs here too.
/// </summary>
internal sealed class JobRouter(JobCommands commands, JobClasses classes, JobSilos silos, StoreRecords store, IServiceProvider services)
    : GrainServiceClient<IJobService>(services), IGrainlessRecords
{
    /// <summary>A short job can be claimed by the next silo before the command has reached the first.</summary>
    private const int HopsMax = 4;

    /// <exception cref="RecordFaultException">The command was not executed, or that is unknown.</exception>
    internal async Task<JobReply> SendAsync(JobCommand command, CancellationToken cancellationToken)
    {
        var silo = await silos.ChooseAsync(command.Name, command.Id, isKey: command is EnqueueJob { Key: not null }, cancellationToken);
        for (var hop = 0; hop < HopsMax; hop++)
        {
            var reply = await (silo.Equals(silos.Local) ? commands.ExecuteAsync(command, cancellationToken) : ForwardAsync(silo, command));
            if (reply.Owner is null) return reply;
            silo = reply.Owner;
        }

        throw new RecordFaultException(
            ActorsErrorCode.Fenced, "Nothing was written, because the job moves between silos. Retry the request.");
    }

    public bool Reserves(string kind) => classes.All.Any(job => job.Kind == kind);

    public bool Includes(DueRecord record) => WorkRows.IsJob(record.Key.Kind, record.Status, record.Tags);

    public async Task<bool> IncludesAsync(RecordKey key, CancellationToken cancellationToken)
    {
        if (!key.Kind.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal)) return false;
        var snapshot = await store.AskAsync(one => one.ReadAsync(key, cancellationToken));
        return snapshot.Record is { } row && WorkRows.IsJob(row);
    }

    public Task WakeAsync(RecordKey key, CancellationToken cancellationToken)
        => SendAsync(new WakeJob { Name = JobRules.NameOf(key.Kind), Id = key.Key }, cancellationToken);

    /// <inheritdoc cref="JobCommands.ClearAsync"/>
    internal Task<Clearing> ClearAsync(RecordKey key, ClearRecord request) => commands.ClearAsync(key, request);

    public async Task<bool> NotifyAsync(RecordKey key, string claimId, CancellationToken cancellationToken)
    {
        var command = new NotifyJob { Name = JobRules.NameOf(key.Kind), Id = key.Key, HoldId = claimId };
        return (await SendAsync(command, cancellationToken)).Refusal is null;
    }

    public Task LoseAsync(RecordKey key, string claimId, CancellationToken cancellationToken)
        => SendAsync(new LoseHold { Name = JobRules.NameOf(key.Kind), Id = key.Key, HoldId = claimId }, cancellationToken);

    private async Task<JobReply> ForwardAsync(SiloAddress silo, JobCommand command)
    {
        try
        {
            var service = GetGrainService(silo);
            return await (command is ObserveJob or AwaitDeadlock ? service.PollAsync(command) : service.ExecuteAsync(command));
        }
        catch (Exception exception) when (exception is TimeoutException or OrleansException)
        {
            const string Detail = "The silo that has the job did not answer. Retry the request with the same id.";
            throw new RecordFaultException(ActorsErrorCode.OutcomeUnknown, Detail, exception);
        }
    }
}

/// <summary>Takes the commands that other silos pass to this one.</summary>
[Alias("Actors.Jobs.IJobService")]
internal interface IJobService : IGrainService
{
    [Alias("Execute")]
    Task<JobReply> ExecuteAsync(JobCommand command);

    [Alias("Poll"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<JobReply> PollAsync(JobCommand command);
}

/// <inheritdoc cref="IJobService"/>
internal sealed class JobService(GrainId id, Silo silo, ILoggerFactory loggers, IServiceProvider services)
    : GrainService(id, silo, loggers), IJobService
{
    // Orleans creates its services before the store.
    private JobCommands Commands => field ??= services.GetRequiredService<JobCommands>();

    public Task<JobReply> ExecuteAsync(JobCommand command) => Commands.ExecuteAsync(command, CancellationToken.None);

    public Task<JobReply> PollAsync(JobCommand command) => Commands.ExecuteAsync(command, CancellationToken.None);
}

/// <summary>A sweeper has found the job due.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.WakeJob")]
internal sealed record WakeJob : JobCommand;

/// <summary>The job's lock has news for a request. It is refused if the job no longer has that request, and never will.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.NotifyJob")]
internal sealed record NotifyJob : JobCommand
{
    [Id(0)]
    public required string HoldId { get; init; }
}

/// <summary>An operator breaks the job's lock. After the reply, the job begins nothing more under that request.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.LoseHold")]
internal sealed record LoseHold : JobCommand
{
    [Id(0)]
    public required string HoldId { get; init; }
}
