using System.Text.Json;
using Actors.Commands;
using Actors.Jobs;

namespace Actors.EntityFrameworkCore;

/// <summary>Makes the calls to jobs. Its methods end as those of <see cref="SagaMessageSender"/>.</summary>
internal sealed class JobMessageSender(JobClient jobs)
{
    internal async Task<Failure?> EnqueueAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        try
        {
            var command = Messages.ReadJob(message).ToCommand(MessageNames.NonceOf(message));
            var reply = await jobs.Calls.EnqueueAsync(command, cancellationToken).ConfigureAwait(false);
            if (reply.IsCreated) return null;
            return reply.HasOtherContext ? Failure.IdTakenInOtherContext : Failure.JobIdTaken;
        }
        catch (ActorsException refused) when (refused.Code is ActorsErrorCode.SagaInputDiffers or ActorsErrorCode.Purged)
        {
            // A retry would enqueue a second job once the first one has expired.
            return MessageNames.IdUsed(refused.Refusal, "job");
        }
    }

    /// <summary>No refusal is final. A job with that id, or a large one, is in the way only until it has run.</summary>
    internal async Task<Failure?> EnqueueByKeyAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var command = Messages.ReadJob(message)
            .ToKeyed(MessageNames.NonceOf(message), MessageNames.RequestIdOf(message), DurableCommand.SendRetention);
        await jobs.Calls.EnqueueAsync(command, cancellationToken).ConfigureAwait(false);
        return null;
    }

    internal async Task<Failure?> CancelAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var reason = JsonSerializer.Deserialize<string>(message.Content.Body);
        var cancel = new JobAction(JobVerb.Cancel, MessageNames.RequestIdOf(message), reason);
        try
        {
            await jobs.Get(message.Definition, message.Key).ActAsync(cancel, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (ActorsException refused) when (refused.Code == ActorsErrorCode.UnknownSagaDefinition)
        {
            // There is no such job, whether or not a silo has its class at the moment.
            throw new ActorsException(refused.Refusal with { Code = ActorsErrorCode.NotFound });
        }
        catch (ActorsException refused) when (refused.Code == ActorsErrorCode.SagaNotCancellable)
        {
            return MessageNames.Late(refused.Refusal);
        }
    }
}
