using System.Text.Json;
using Actors.Calls;
using Actors.Commands;
using Actors.Sagas;
using Actors.Security;

namespace Actors.EntityFrameworkCore;

/// <summary>Makes the call of a message. Every call can be repeated.</summary>
internal sealed class MessageSender(GrainCalls calls, SagaClient sagas, TimeProvider time)
{
    /// <summary>Covers late calls, and clocks that differ.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromHours(1);

    private static readonly TimeSpan SagaRetentionMin = TimeSpan.FromDays(1);

    /// <summary>Returns null if the message has taken effect, now or earlier.</summary>
    internal async Task<Failure?> SendAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        new CalledBy("outbox").Enter();
        try
        {
            if (await MayBeForgottenAsync(message, cancellationToken).ConfigureAwait(false)) return Failure.TooOld;
            var refusal = await CallAsync(message, cancellationToken).ConfigureAwait(false);
            return refusal is null ? null : Failure.Of(refusal);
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

    private static string DefinitionOf(OutboxMessage message) => message.Kind[SagaKeys.KindPrefix.Length..];

    private async Task<Refusal?> CallAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        switch (message.Type)
        {
            case MessageType.Start:
                var tags = JsonSerializer.Deserialize<string[]>(message.Tags ?? "[]");
                await sagas.StartAsync(DefinitionOf(message), message.Key, message.Body, tags, cancellationToken).ConfigureAwait(false);
                return null;
            case MessageType.Signal:
                var signal = new SignalSaga(message.Name, message.Body);
                var saga = sagas.Get(DefinitionOf(message), message.Key);
                await saga.InvokeAsync((grain, attempt) => grain.SignalAsync(signal, attempt), cancellationToken).ConfigureAwait(false);
                return null;
            case MessageType.Command:
                return await ExecuteAsync(message, cancellationToken).ConfigureAwait(false);
            default:
                return new Refusal(ActorsErrorCode.InvalidRequest, "A later release has saved this message. Update this application.");
        }
    }

    private async Task<Refusal?> ExecuteAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var call = DurableCommand.ForOutbox(message.Name, message.Body, message.Id, DateTimeOffset.FromUnixTimeMilliseconds(message.Since));
        var entity = calls.Grain<ICommandGrain>(message.Kind, message.Key);
        var sending = calls.InvokeAsync(attempt => entity.ExecuteAsync(call, attempt), repeatable: true, cancellationToken);
        return CommandOutcome.Of(await sending.ConfigureAwait(false)) switch
        {
            // The command has taken effect, and a purge has erased its reply.
            CommandOutcome.Purged { Refusal.Reason: not Failure.TargetPurgedCode } => null,
            CommandOutcome.Refused refused => refused.Refusal,
            _ => null,
        };
    }

    /// <summary>Whether the target may no longer recognize a repeat of an earlier attempt.</summary>
    private async Task<bool> MayBeForgottenAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var age = time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(message.Since) + Margin;
        if (message.Type == MessageType.Command) return age > DurableCommand.SendRetention;
        if (age <= SagaRetentionMin) return false;

        // A saga is its own receipt.
        var definitions = await sagas.ListDefinitionsAsync(cancellationToken).ConfigureAwait(false);
        return definitions.Any(definition => definition.Plan.Definition == DefinitionOf(message) && age > definition.Plan.Retention);
    }
}

/// <summary>Why an attempt has failed.</summary>
internal sealed record Failure(string Code, string Detail)
{
    internal const string TargetPurgedCode = "target-purged";

    private const int DetailLengthMax = 1000;

    internal static Failure TooOld { get; } = new(
        "message-too-old",
        "The target may have forgotten an earlier attempt, so no more are made. "
        + "Drop the message if it has taken effect, or else retry it.");

    /// <summary>The exception behind the failure, for the log; null if the target has refused the message.</summary>
    internal Exception? Thrown { get; init; }

    internal static Failure Of(Refusal refusal)
        => new(Storable(refusal.Reason ?? WireNames.Of(refusal.Code)), Storable(refusal.Explanation));

    /// <summary>The text comes from the application's handlers, and PostgreSQL takes no null character and no half of a pair.</summary>
    private static string Storable(string text)
        => string.Concat(text.Replace('\0', ' ').EnumerateRunes().Take(DetailLengthMax));
}
