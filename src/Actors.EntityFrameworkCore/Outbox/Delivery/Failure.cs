using Actors.Sagas;

namespace Actors.EntityFrameworkCore;

/// <summary>Why an attempt has failed.</summary>
internal sealed record Failure(string Code, string Detail)
{
    internal const string TargetPurgedCode = "target-purged";

    private const int DetailLengthMax = 1000;

    internal static Failure TooOld { get; } = new(
        "message-too-old",
        "The target may have forgotten an earlier attempt, so no more are made. "
        + "Drop the message if it has taken effect, or else retry it.");

    internal static Failure OfLaterRelease { get; } = new(
        WireNames.Of(ActorsErrorCode.InvalidRequest), "A later release has saved this message. Update this application.");

    internal static Failure IdTaken { get; } = new(
        SagaErrorCodes.SagaIdTaken,
        "Another start has created a saga with this id, so this message has started nothing. Drop it. Give each saga its own id, or pass "
        + "dropIfStarted: true to StartSaga if a second start should do nothing.")
    {
        IsFinal = true,
    };

    internal static Failure JobIdTaken { get; } = IdTaken with
    {
        Detail = "A job with this id was enqueued before, so this message has enqueued nothing. Drop it. Give each job its own id, or pass "
            + "dropIfEnqueued: true to Enqueue if a second job should do nothing.",
    };

    internal static Failure IdTakenInOtherContext { get; } = IdTaken with
    {
        Detail = "A job or a saga of another context, such as another user's, has this id, so this message has started nothing. "
            + "Drop it, and give each its own id.",
    };

    internal static Failure ContextUnreadable { get; } = new(
        "context-unreadable",
        "The message has a context that this process cannot read, so it was not delivered. Call modelBuilder.AddActors() in every "
        + "instance of the application. If they all do, the row's column 'metadata' is damaged.");

    internal static Failure KeyMissing { get; } = new(
        "secret-key-missing",
        "The message is encrypted with a key that this process does not have, so it was not delivered. Add the key to "
        + "Actors:Storage:SecretKeys in every instance of the application. If they all have it, the row's column 'body' is damaged.");

    /// <summary>Whether no later attempt can succeed. The message then waits for an operator, and later ones pass it.</summary>
    internal bool IsFinal { get; init; }

    /// <summary>The exception behind the failure, for the log; null if the target has refused the message.</summary>
    internal Exception? Thrown { get; init; }

    internal static Failure Of(Refusal refusal)
        => new(Storable(refusal.Reason ?? WireNames.Of(refusal.Code)), Storable(refusal.Explanation))
        {
            // Retries would hold up the owner's messages to the same target.
            IsFinal = refusal.Code == ActorsErrorCode.OtherTenant,
        };

    internal static Failure Final(Refusal refusal) => Of(refusal) with { IsFinal = true };

    /// <summary>The text comes from the application's handlers, and PostgreSQL takes no null character and no half of a pair.</summary>
    private static string Storable(string text)
        => string.Concat(text.Replace('\0', ' ').EnumerateRunes().Take(DetailLengthMax));
}
