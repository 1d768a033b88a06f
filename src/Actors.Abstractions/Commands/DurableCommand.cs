using System.Collections.Immutable;
using Actors.Records;

namespace Actors.Commands;

/// <summary>
/// Builds the calls that sagas, sends, schedules and subscriptions repeat until they have an outcome. Each request id follows from what
/// its sender has stored, so a repeat after a crash or from another release has the same id. Never change how an id is written.
/// </summary>
internal static class DurableCommand
{
    /// <summary>How long a target recognizes a repeat of a saga's step.</summary>
    internal static readonly TimeSpan StepRetention = TimeSpan.FromDays(90);

    /// <summary>How long a target recognizes a repeat of a handler's send.</summary>
    internal static readonly TimeSpan SendRetention = TimeSpan.FromDays(30);

    /// <summary>How long a target recognizes a repeat of a schedule's run.</summary>
    internal static readonly TimeSpan RunRetention = TimeSpan.FromDays(2);

    /// <summary>
    /// The refusals after which a schedule retries its run. Another build, or a definition that is added again, can end them. A saga
    /// refuses its input as an invalid request.
    /// </summary>
    internal static readonly ImmutableArray<string> RunRetriedCodes =
        [.. RefusalKinds.EndedByBuild, WireNames.Of(ActorsErrorCode.InvalidRequest)];

    private static readonly ImmutableArray<string> AllCodes = [CommandCall.AnyCode];

    /// <summary>The call of a saga's step to a target that keeps no receipts for it: a method or an HTTP service.</summary>
    /// <param name="command">The command's name.</param>
    /// <param name="body">The command as JSON text.</param>
    /// <param name="requestId">The id of the step, or of its undo.</param>
    /// <param name="undoes">The id of the step that the call undoes, if it is unknown whether that step has changed anything.</param>
    internal static CommandCall ForStep(string command, string body, string requestId, string? undoes) => new()
    {
        Command = command,
        Body = body,
        RequestId = requestId,
        Undoes = undoes,
    };

    /// <summary>The call of a saga's step to an entity or another grain. The next build may write another body for the same step.</summary>
    /// <param name="command">The command's name.</param>
    /// <param name="body">The command as JSON text.</param>
    /// <param name="requestId">The id of the step, or of its undo.</param>
    /// <param name="undoes">The id of the step that the call undoes, if it is unknown whether that step has changed anything.</param>
    /// <param name="retriedCodes">The refusals that the target must not store, because the saga retries them under the same id.</param>
    internal static CommandCall ForEntityStep(
        string command, string body, string requestId, string? undoes, ImmutableArray<string> retriedCodes) => new()
        {
            Command = command,
            Body = body,
            RequestId = requestId,
            Undoes = undoes,
            ReceiptRetention = StepRetention,
            RetriedCodes = retriedCodes,
            IgnoresBody = true,
            KnowsHandlerFailures = true,
            HasUniqueId = true,
        };

    /// <summary>The call of a handler's send. An operator can retry it after any refusal.</summary>
    /// <param name="command">The command's name.</param>
    /// <param name="body">The command as it was stored.</param>
    /// <param name="senderHash">Stands for the sending entity, whose id alone can be as long as a request id.</param>
    /// <param name="name">The send's name in that entity.</param>
    /// <param name="dueAt">The time that is stored with the send.</param>
    internal static CommandCall ForSend(string command, string body, Guid senderHash, string name, DateTimeOffset dueAt) => new()
    {
        Command = command,
        Body = body,
        RequestId = $"send/{senderHash:N}/{name}/{dueAt.UtcTicks:x}",
        ReceiptRetention = SendRetention,
        RetriedCodes = AllCodes,
        KnowsHandlerFailures = true,
        HasUniqueId = true,
        IsStored = true,
    };

    /// <summary>The call of a message in an application's outbox. An operator can retry it after any refusal.</summary>
    /// <param name="command">The command's name.</param>
    /// <param name="body">The command as it was stored.</param>
    /// <param name="messageId">The message's id.</param>
    /// <param name="savedAt">When the message was made.</param>
    internal static CommandCall ForOutbox(string command, string body, Guid messageId, DateTimeOffset savedAt) => new()
    {
        Command = command,
        Body = body,
        RequestId = $"outbox/{messageId:N}",
        ReceiptRetention = SendRetention,
        RetriedCodes = AllCodes,
        KnowsHandlerFailures = true,
        HasUniqueId = true,
        IsStored = true,
        SentAt = savedAt,
    };

    /// <summary>The call of a schedule's run.</summary>
    /// <param name="command">The command's name.</param>
    /// <param name="body">The command as it was stored.</param>
    /// <param name="runId">The run's id, which names the schedule and the occurrence.</param>
    internal static CommandCall ForRun(string command, string body, string runId) => new()
    {
        Command = command,
        Body = body,
        RequestId = $"{GrainTypes.Schedule}/{runId}",
        ReceiptRetention = RunRetention,
        RetriedCodes = RunRetriedCodes,
        KnowsHandlerFailures = true,
        HasUniqueId = true,
        IsStored = true,
    };

    /// <summary>The call that a subscription makes for an event. The event is retried after any refusal that is not handled.</summary>
    /// <param name="names">The command's name, and then those that it had before.</param>
    /// <param name="body">The command as JSON text.</param>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="eventId">The event's id.</param>
    /// <param name="retention">How long the event can arrive again.</param>
    /// <param name="isStored">Whether the body is a part of the subscription's stored configuration.</param>
    internal static CommandCall ForEvent(
        ImmutableArray<string> names, string body, string subscription, Guid eventId, TimeSpan retention, bool isStored) => new()
        {
            Command = names[0],
            Body = body,
            RequestId = EventRequestIds.Of(subscription, eventId, names[0]),
            FormerRequestIds = [.. names[1..].Select(formerName => EventRequestIds.Of(subscription, eventId, formerName))],
            ReceiptRetention = retention,
            RetriedCodes = AllCodes,
            IgnoresBody = true,
            KnowsHandlerFailures = true,
            HasUniqueId = true,
            IsStored = isStored,
        };

    /// <summary>The call that makes an entity's refusal of an event's command final.</summary>
    /// <param name="refused">The call that was refused.</param>
    /// <param name="refusal">Its refusal.</param>
    internal static CommandCall ForHandledRefusal(CommandCall refused, Refusal refusal) => refused with { HandledRefusal = refusal };
}
