using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Security;
using Actors.Storage;

namespace Actors.Sends;

/// <summary>Carries the sends of handlers to entities, sagas and jobs. Every call can be repeated.</summary>
internal sealed class SendTargets(IGrainFactory grains, ICommandTargets commands, SagaRegistry sagas, JobClasses jobs, ILocalTargets local)
    : ISendTargets
{
    public (string Kind, string Command) AddressOf(HandlerSend send) => send switch
    {
        { Job: not null } => (SagaKeys.Kind(JobAttribute.NameOf(send.Target)), "enqueue"),
        { Signal: { } signal } => (SagaKeys.Kind(send.Definition ?? SagaDefinition.NameOf(send.Target)), StoredSend.SignalPrefix + signal),
        _ when send.Target.IsAssignableTo(typeof(SagaDefinition)) => (SagaKeys.Kind(SagaDefinition.NameOf(send.Target)), "start"),
        _ => (TargetAttribute.KindOf(send.Target), WireNames.Of(send.Message.GetType())),
    };

    public Refusal? Check(StoredSend send)
    {
        if (DefinitionOf(send) is { } definition)
        {
            if (send.Job is { } job) return SendStarts.ValidateTags(job) ?? local.CheckJob(definition, send.Key, send.Body, job.InputType);
            return send.Signal is { } signal
                ? CheckSignal(definition, signal, send.Body)
                : local.CheckStart(definition, send.Key, send.Body);
        }

        if (!send.Kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal))
        {
            return new Refusal(
                ActorsErrorCode.UnknownEntityType, "It is no entity type. Call your own grains from a saga or a subscriber.");
        }

        return commands.Check(send.Kind[EntityAttribute.KindPrefix.Length..], send.Command, send.Body);
    }

    public TimeSpan MemoryOf(StoredSend send)
    {
        if (DefinitionOf(send) is not { } definition) return DurableCommand.SendRetention;
        if (send.Job is { KeyRule: not null }) return DurableCommand.SendRetention;
        if (send.IsSignal && sagas.Newest(definition) is null) return SendSignals.RetentionMin;

        // Only a silo with the class knows how long its jobs are kept.
        var retention = send.Job is null
            ? sagas.Newest(definition)?.Plan.Retention
            : jobs.Find(definition)?.Settings.Retention ?? JobRules.RetentionMin;
        return retention < DurableCommand.SendRetention ? retention.Value : DurableCommand.SendRetention;
    }

    public async Task<Refusal?> SendAsync(RecordKey sender, StoredSend send, CancellationToken cancellationToken)
    {
        var by = $"{sender.Kind}/{sender.Key}";
        new CalledBy(by) { Chain = send.Chain }.Enter();
        var isToSaga = DefinitionOf(send) is not null;
        var refused = await (send switch
        {
            { IsSignal: true } => SendSignals.SendAsync(SagaOf(send), by, send, cancellationToken),
            { Job: { } job } => EnqueueAsync(by, send, job, cancellationToken),
            _ when isToSaga => StartAsync(by, send, cancellationToken),
            _ => ExecuteAsync(by, send, cancellationToken),
        });
        return refused switch
        {
            null => null,

            // The command has taken effect. A purged saga may have had another start.
            CommandOutcome.Purged { Refusal.Reason: not SendMachine.TargetPurged } when !isToSaga => null,

            // The handler's text can quote the target's data, which a purge of the target would not find in the sender.
            CommandOutcome.Rejected { Refusal: { Code: ActorsErrorCode.CommandRefused } refusal }
                => refusal with { Detail = $"The target has refused with '{refusal.Reason}'." },
            _ => refused.Refusal,
        };
    }

    private static string? DefinitionOf(StoredSend send)
        => send.Kind.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal) ? send.Kind[SagaKeys.KindPrefix.Length..] : null;

    private ISagaGrain SagaOf(StoredSend send) => grains.GetRecordGrain<ISagaGrain>(send.Kind, send.Key);

    /// <summary>A definition without a class can be in JSON. Its saga then checks the signal.</summary>
    private Refusal? CheckSignal(string definition, string signal, string payload) => sagas.Newest(definition) is null
        ? Names.ValidateType("saga name", definition) ?? Names.ValidateType("signal name", signal)
        : local.CheckSignal(definition, signal, payload);

    /// <summary>Returns null if this send has started the saga, now or earlier.</summary>
    private async Task<CommandOutcome.Refused?> StartAsync(string sender, StoredSend send, CancellationToken cancellationToken)
    {
        var reply = await SagaOf(send).StartAsync(SendStarts.StartOf(sender, send), cancellationToken);
        if (reply is SagaReply.Refused refused) return CommandOutcome.Of(refused.Refusal);

        if (SendStarts.HasStarted(sender, send, ((SagaReply.Done)reply).Saga)) return null;
        return CommandOutcome.Of(SendStarts.RefuseTaken(send));
    }

    /// <summary>Returns null if this send has enqueued the job, now or earlier, or if a run of the key follows it.</summary>
    private async Task<CommandOutcome.Refused?> EnqueueAsync(
        string sender, StoredSend send, SentJob job, CancellationToken cancellationToken)
    {
        var reply = await grains.GetJobs().ExecuteAsync(SendStarts.EnqueueOf(sender, send, job), cancellationToken);
        if (reply.Refusal is { } refusal) return CommandOutcome.Of(refusal);

        var isOwn = job.KeyRule is not null || reply.Job!.Tags.Contains(SendStarts.TagOf(sender, send));
        return isOwn ? null : CommandOutcome.Of(SendStarts.RefuseTaken(send));
    }

    /// <summary>Returns null if the command was applied.</summary>
    private async Task<CommandOutcome.Refused?> ExecuteAsync(string sender, StoredSend send, CancellationToken cancellationToken)
    {
        var senderHash = RequestIdentity.HashOf(sender, body: null);
        var call = DurableCommand.ForSend(send.Command, send.Body, senderHash, send.Name, send.DueAt) with
        {
            SentAt = send.MadeAt ?? send.DueAt,
        };
        var entity = grains.GetRecordGrain<ICommandGrain>(send.Kind, send.Key);
        return CommandOutcome.Of(await entity.ExecuteAsync(call, cancellationToken)) as CommandOutcome.Refused;
    }
}
