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

        // Calls inside a method bypass the overload limits. The saga has passed them already, and a refusal would use up its attempts.
        if (command.Kind is SagaCommand.MethodKind) Admission.Exempt();

        // A method does not run under the saga's name. A lock that it takes belongs to the process, which must be able to use it later.
        if (command.Kind is SagaCommand.HttpKind or SagaCommand.MethodKind) return await participants.SendAsync(command, cancellationToken);

        command.Sender.Enter();
        if (command.Send is { } send) return await send(grains, cancellationToken);
        return await grains.GetRecordGrain<ICommandGrain>(command.Kind, command.Key).ExecuteLongAsync(call, cancellationToken);
    }

    /// <summary>
    /// Whether the saga lab runs the saga, which it does with a clock of its own. Neither real time nor other sagas may then change its
    /// course.
    /// </summary>
    private bool IsSimulated(RecordKey saga) => TimeOf(saga) != time;
}
