using Actors.Calls;
using Actors.Commands;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Security;

namespace Actors.EntityFrameworkCore;

/// <summary>Makes the call of a message. Every call can be repeated.</summary>
internal sealed class MessageSender(GrainCalls calls, SagaClient sagas, JobClient jobs, TimeProvider time)
{
    /// <summary>Covers late calls, and clocks that differ.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromHours(1);

    private static readonly TimeSpan SagaRetentionMin = TimeSpan.FromDays(1);

    private readonly SagaMessageSender _sagaMessages = new(sagas);
    private readonly JobMessageSender _jobMessages = new(jobs);

    /// <summary>Returns null if the message has taken effect, now or earlier.</summary>
    internal async Task<Failure?> SendAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        new CalledBy("outbox").Enter();
        try
        {
            if (await MayBeForgottenAsync(message, cancellationToken).ConfigureAwait(false)) return Failure.TooOld;
            return await CallAsync(message, cancellationToken).ConfigureAwait(false);
        }
        catch (ActorsException exception)
        {
            return Failure.Of(exception.Refusal) with { Thrown = exception.InnerException };
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            var unknown = new Refusal(ActorsErrorCode.OutcomeUnknown, $"{exception.GetType().Name}: {exception.Message}");
            return Failure.Of(unknown) with { Thrown = exception };
        }
    }

    private Task<Failure?> CallAsync(OutboxMessage message, CancellationToken cancellationToken) => message.Type switch
    {
        MessageType.KeyedJob => _jobMessages.EnqueueByKeyAsync(message, cancellationToken),
        MessageType.CancelJob => _jobMessages.CancelAsync(message, cancellationToken),
        _ when message.IsJob => _jobMessages.EnqueueAsync(message, cancellationToken),
        _ when message.IsStart => _sagaMessages.StartAsync(message, cancellationToken),
        MessageType.Signal or MessageType.DroppableSignal => _sagaMessages.SignalAsync(message, cancellationToken),
        MessageType.Cancel or MessageType.DroppableCancel => _sagaMessages.CancelAsync(message, cancellationToken),
        MessageType.Command => ExecuteAsync(message, cancellationToken),
        _ => Task.FromResult<Failure?>(Failure.OfLaterRelease),
    };

    private async Task<Failure?> ExecuteAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var since = DateTimeOffset.FromUnixTimeMilliseconds(message.Since);
        var call = DurableCommand.ForOutbox(message.Name, message.Content.Body, message.Id, since);
        var entity = calls.Grain<ICommandGrain>(message.Kind, message.Key);
        var sending = calls.InvokeAsync(attempt => entity.ExecuteAsync(call, attempt), repeatable: true, cancellationToken);
        return CommandOutcome.Of(await sending.ConfigureAwait(false)) switch
        {
            // The command has taken effect, and a purge has erased its reply.
            CommandOutcome.Purged { Refusal.Reason: not Failure.TargetPurgedCode } => null,
            CommandOutcome.Refused refused => Failure.Of(refused.Refusal),
            _ => null,
        };
    }

    /// <summary>Whether the target may no longer recognize a repeat of an earlier attempt.</summary>
    private async Task<bool> MayBeForgottenAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var age = time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(message.Since) + Margin;
        if (message.Type is MessageType.Command or MessageType.KeyedJob) return age > DurableCommand.SendRetention;
        if (age <= SagaRetentionMin) return false;

        // A saga is its own receipt. Jobs are not among the definitions.
        if (message.IsJob) return age > await jobs.Calls.FindRetentionAsync(message.Definition, cancellationToken).ConfigureAwait(false);
        var definitions = await sagas.ListDefinitionsAsync(cancellationToken).ConfigureAwait(false);
        return definitions.Any(definition => definition.Plan.Definition == message.Definition && age > definition.Plan.Retention);
    }
}
