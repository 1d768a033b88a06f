using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Upgrades;

namespace Actors.Sends;

/// <summary>Tells the saga or the job that a send has started from another one with the same id and input.</summary>
internal static class SendStarts
{
    private const string TagPrefix = "send:";

    internal static StartSaga StartOf(string sender, StoredSend send) => new() { Input = send.Body, Tags = [TagOf(sender, send)] };

    internal static EnqueueJob EnqueueOf(string sender, StoredSend send, SentJob job)
    {
        var enqueue = new EnqueueJob
        {
            Name = JobRules.NameOf(send.Kind),
            Id = send.Key,
            Input = send.Body,
            Tags = job.Tags,
            DueAt = job.DueAt,
            IsTyped = true,
            InputType = job.InputType,
        };
        if (job.KeyRule is null) return enqueue with { Tags = [TagOf(sender, send), .. job.Tags] };

        // A receipt recognizes the repeats of this send, so the job needs no tag for that.
        var requestId = $"{TagOf(sender, send)}/{send.DueAt.UtcTicks:x}";
        return enqueue with { Key = new KeyRequest(job.KeyRule is KeyRule.Replace, requestId, DurableCommand.SendRetention) };
    }

    /// <summary>Leaves room for the tag of the send.</summary>
    internal static Refusal? ValidateTags(SentJob job)
    {
        if (job.Tags.Length < SagaRules.TagsMax) return null;
        return new Refusal(ActorsErrorCode.InvalidRequest, $"The job has {job.Tags.Length} tags. Use at most {SagaRules.TagsMax - 1}.");
    }

    internal static Refusal RefuseTaken(StoredSend send)
    {
        var noun = send.Job is null ? "saga" : "job";
        var detail = $"Another start has created a {noun} with this id, so this send has started nothing. "
            + $"Cancel it, and give each {noun} its own id.";
        return new Refusal(ActorsErrorCode.PreconditionFailed, detail) { Reason = StoredSend.IdTaken };
    }

    /// <summary>The same in all attempts. Anyone can compute it, so it must not become part of the saga's request ids.</summary>
    internal static string TagOf(string sender, StoredSend send)
        => $"{TagPrefix}{RequestIdentity.HashOf($"{sender}/{send.Name}", body: null):N}";

    internal static bool HasStarted(string sender, StoredSend send, SagaDescription saga)
    {
        if (saga.Tags.Any(tag => tag.StartsWith(TagPrefix, StringComparison.Ordinal))) return saga.Tags.Contains(TagOf(sender, send));
        return LegacyStarts.IsOfSend(saga, sender, send.TriedSince);
    }
}
