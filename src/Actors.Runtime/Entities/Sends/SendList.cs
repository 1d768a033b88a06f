using System.Collections.Immutable;
using System.Text;
using Actors.Contracts;
using Actors.Jobs;
using Actors.Records;
using Actors.Storage;

namespace Actors.Entities;

/// <summary>
/// The pending sends of an entity, in the order in which they were made. Null stands for none, so that the record of an entity without
/// sends is the same as in earlier releases.
/// </summary>
internal static class SendList
{
    internal const int CountMax = 1000;

    // A body grows when it is stored as a string, and shares the record with the state.
    private const int BodyBytesMax = RecordWrite.StateBytesMax / 2;

    /// <summary>The refusal of a command that fits once pending sends are delivered. It stores no receipt.</summary>
    internal static Refusal Backlog { get; } = new Refusal(
        ActorsErrorCode.Overloaded, "The entity has to deliver its pending sends first. Nothing was changed. Try again later.")
        .With("retryAfterSeconds", 1);

    /// <summary>Appends the sends of a handler, or returns why its command is refused.</summary>
    /// <param name="sends">The pending sends.</param>
    /// <param name="added">Those of the handler.</param>
    /// <param name="request">The handler's command.</param>
    /// <param name="version">The version of its change, which never repeats, and so names the sends.</param>
    /// <param name="now">The current time.</param>
    internal static (ImmutableList<StoredSend>? Sends, Refusal? Refusal) Add(
        ImmutableList<StoredSend>? sends, ImmutableArray<HandlerSend> added, EntityRequest request, long version, Moment now)
    {
        if (added.IsEmpty) return (sends, null);
        var count = (sends?.Count ?? 0) + added.Length;

        // Two entities that send to each other, or one that sends to itself, can free a place only by taking one more for a moment.
        var isMutual = request.Sender is { } sender && Heads(sends).Any(send => $"{send.Kind}/{send.Key}" == sender);
        var places = isMutual ? CountMax + 1 : CountMax;
        if (count > places) return (null, count - Flowing(sends).Count > CountMax ? RefuseCount(count) : Backlog);

        var targets = request.Targets ?? throw new InvalidOperationException("The request has no targets for sends.");
        var next = (sends ?? []).ToBuilder();
        foreach (var (index, send) in added.Index())
        {
            var (kind, command) = targets.AddressOf(send);
            var chain = request.Chain.OfSend(added.Length, kind, command);
            if (chain.ValidateSend() is { } loop) return (null, loop);

            var stored = new StoredSend
            {
                Name = FormattableString.Invariant($"send-{version}-{index + 1}"),
                Kind = kind,
                Key = send.Id,
                Command = command,
                Body = send.Job is null ? BodyOf(send) : "",
                Chain = chain,
                Metadata = request.Metadata,
                DueAt = now.Utc,
                MadeAt = now.Lag > TimeSpan.Zero ? now.Latest : null,
                TriedSince = now.Utc,
            };
            Refusal? wrongJob = null;
            if (send.Job is not null) (stored, wrongJob) = ReadJob(stored, send, now);
            if ((wrongJob ?? Names.Validate("id", send.Id) ?? targets.Check(stored)) is { } wrong)
            {
                var action = send.Job is null ? $"send to '{kind}'" : $"enqueue a {send.Target.Name}";
                return (null, wrong with { Detail = $"The handler cannot {action}, so nothing was changed. {wrong.Detail}" });
            }

            next.Add(stored);
        }

        var mayUseAllRoom = isMutual || request.Timer is not null;
        return !mayUseAllRoom && IsHeldBack(sends, request) ? (null, Backlog) : (next.ToImmutable(), null);
    }

    /// <summary>The oldest send to each target. Only these are tried, which keeps the order.</summary>
    internal static IEnumerable<StoredSend> Heads(ImmutableList<StoredSend>? sends)
        => sends?.DistinctBy(send => (send.Kind, send.Key)) ?? [];

    /// <summary>The bytes of the record that deliveries will free without an operator.</summary>
    internal static int BytesFlowing(ImmutableList<StoredSend>? sends)
        => Flowing(sends).Sum(send => Encoding.UTF8.GetByteCount(StateJson.Write(send)) + StoredTimer.FailureBytes);

    internal static StoredSend? Find(ImmutableList<StoredSend>? sends, string name) => sends?.Find(send => send.Name == name);

    internal static ImmutableList<StoredSend> Replace(ImmutableList<StoredSend> sends, StoredSend send)
        => sends.SetItem(sends.FindIndex(other => other.Name == send.Name), send);

    /// <summary>Removes a send. If it was the oldest one to its target, the attempts of the next one can begin now.</summary>
    internal static ImmutableList<StoredSend>? Remove(ImmutableList<StoredSend> sends, StoredSend send, DateTimeOffset now)
    {
        var wasHead = sends.Find(HasSameTarget)!.Name == send.Name;
        var others = sends.RemoveAt(sends.FindIndex(other => other.Name == send.Name));
        if (others.IsEmpty) return null;
        return wasHead && others.Find(HasSameTarget) is { } next ? Replace(others, next with { TriedSince = now }) : others;

        bool HasSameTarget(StoredSend other) => other.Kind == send.Kind && other.Key == send.Key;
    }

    /// <summary>
    /// Keeps room for delivered commands. Those can send too, so an entity that sends to itself could not drain a full backlog. The
    /// command's own sends do not count, or small commands would starve a large one.
    /// </summary>
    private static bool IsHeldBack(ImmutableList<StoredSend>? pending, EntityRequest request)
    {
        var flowing = Flowing(pending);
        if (flowing.Count == 0) return false;

        var share = request.Sender is null ? 0.5 : 0.75;
        var places = CountMax - (pending!.Count - flowing.Count);
        if (flowing.Count >= places * share) return true;
        return flowing.Sum(send => Encoding.UTF8.GetByteCount(send.Body)) >= BodyBytesMax * share;
    }

    /// <summary>The sends that have not failed, and do not wait behind one that has.</summary>
    private static List<StoredSend> Flowing(ImmutableList<StoredSend>? sends)
    {
        var blocked = (sends ?? []).Where(send => send.Failure is not null).Select(send => send.Target).ToHashSet();
        return [.. (sends ?? []).Where(send => !blocked.Contains(send.Target))];
    }

    /// <summary>Gives a send the input and the options of its job, with the checks of every other way to enqueue.</summary>
    private static (StoredSend Send, Refusal? Refusal) ReadJob(StoredSend stored, HandlerSend send, Moment now)
    {
        var options = send.Job!.Key is null ? send.Job with { Id = send.Id } : send.Job;
        var (job, refusal) = JobRequest.Read(send.Message, options, now.Latest);
        var sent = new SentJob(job.DueAt, job.Tags) { InputType = job.InputType, KeyRule = job.KeyRule };
        return (stored with { Body = job.Input, Job = sent }, refusal);
    }

    private static string BodyOf(HandlerSend send)
    {
        if (send.Signal is null) return RequestJson.WriteChecked(send.Message);
        return RequestJson.WithList(SagaJson.Of(send.Message.GetType()).Write(send.Message).Text, send.Message);
    }

    private static Refusal RefuseCount(int count) => new Refusal(
        ActorsErrorCode.TooManyTimers,
        $"The entity would have {count} pending sends, but can have at most {CountMax}. Nothing was changed. "
        + "Send fewer at once, or look in its timers for a send that has failed.")
        .With("timersMax", CountMax);
}
