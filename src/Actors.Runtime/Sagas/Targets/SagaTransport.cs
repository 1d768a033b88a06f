using Actors.Calls;
using Actors.Commands;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas.Targets;

/// <summary>Carries all calls of sagas to their targets. The saga lab derives from it to lose, repeat and delay them.</summary>
internal class SagaTransport(IGrainFactory grains, SagaParticipants participants, TimeProvider time)
{
    internal virtual SagaLimits? LimitsOf(RecordKey saga) => IsSimulated(saga) ? null : participants.Limits;

    /// <summary>The clock of a saga's timeouts, and of the delays between its attempts.</summary>
    internal virtual TimeProvider TimeOf(RecordKey saga) => time;

    /// <inheritdoc cref="ISagaHost.NextJitter"/>
    internal virtual double NextJitter() => Random.Shared.NextDouble();

    internal virtual async Task<CommandReply> SendAsync(RecordKey saga, SagaCommand command, CommandCall call, CancellationToken cancellationToken)
    {
        if (command.Attempt is { } attempt && IsSimulated(saga))
        {
            command = command with { Attempt = attempt with { Timeout = Timeout.InfiniteTimeSpan, IsForced = true } };
        }

        // A refusal in a method would use up the attempts of a saga that was admitted.
        if (command.Kind is SagaCommand.MethodKind) Admission.Exempt();

        // A method of the application acts for the whole process, which must be able to use its locks later.
        if (command.Kind is SagaCommand.HttpKind or SagaCommand.MethodKind) return await participants.SendAsync(command, cancellationToken);

        command.Sender.Enter();
        if (command.Send is { } send) return await send(grains, cancellationToken);
        return await grains.GetRecordGrain<ICommandGrain>(command.Kind, command.Key).ExecuteLongAsync(call, cancellationToken);
    }

    /// <summary>A saga with a clock of its own is simulated. Neither real time nor other sagas may change its course.</summary>
    private bool IsSimulated(RecordKey saga) => TimeOf(saga) != time;
}
