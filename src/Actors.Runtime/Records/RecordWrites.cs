using System.Collections.Immutable;
using System.Text;
using Actors.Feed;
using Actors.Security;
using Actors.Storage;

namespace Actors.Records;

/// <summary>Combines the commands that share a commit into one write.</summary>
internal static class RecordWrites
{
    /// <summary>
    /// Returns the write, or null if it is too large or cannot be serialized. Then each command must be checked separately.
    /// </summary>
    internal static RecordWrite? TryBuild<TState>(
        RecordKey key, RecordType<TState> type, StoredImage<TState> from, RecordImage<TState> to, IReadOnlyList<PendingCommand<TState>> commands)
        where TState : class
    {
        try
        {
            var write = Build(key, type, from, to, commands);
            return to.State is null || TooLarge(write.State, type.ReservedBytes(to.State)) is null ? write : null;
        }
        catch (Exception)
        {
            // The commands are checked one by one next: only the caller of the faulty one gets the exception.
            return null;
        }
    }

    /// <summary>Returns why a command that was just applied cannot be written, or null if it can.</summary>
    internal static Exception? FindUnwritable<TState>(RecordType<TState> type, PendingCommand<TState> command)
        where TState : class
    {
        try
        {
            _ = Events([command]);
            _ = command.Receipts();
            if (command.After.State is { } state) _ = Serialize(type, state);
            return null;
        }
        catch (Exception exception)
        {
            return exception;
        }
    }

    /// <summary>Returns the text of a state, or throws why it cannot be written.</summary>
    internal static string Serialize<TState>(RecordType<TState> type, TState state)
        where TState : class
    {
        _ = (type.Facets(state), type.SortKey(state));
        var text = type.Write(state);
        if (TooLarge(text, type.ReservedBytes(state)) is { } bytes) throw new RecordTooLargeException(bytes, RecordWrite.StateBytesMax);
        return text;
    }

    private static bool Same(Facets one, Facets other) => one.Status == other.Status && one.Tags.AsSpan().SequenceEqual(other.Tags.AsSpan());

    private static RecordWrite Build<TState>(
        RecordKey key, RecordType<TState> type, StoredImage<TState> from, RecordImage<TState> to, IReadOnlyList<PendingCommand<TState>> commands)
        where TState : class
    {
        var facets = to.State is { } state ? type.Facets(state) : Facets.None;
        var place = to.State is null ? null : type.PlaceOf(to.State);
        var events = Events(commands);
        return new RecordWrite
        {
            Key = key,
            Action = (from.Image.Exists, to.Exists) switch
            {
                (false, _) => WriteAction.Insert,
                (true, true) => WriteAction.Update,
                (true, false) => WriteAction.Delete,
            },
            ExpectedVersion = from.Image.Version,
            VersionStep = to.Version - Math.Max(from.Image.Version, from.Image.Epoch),
            Epoch = from.Image.Epoch,
            State = to.State is null ? "" : type.Write(to.State),
            Status = facets.Status,
            Tags = facets.Tags,
            Place = place,
            Start = to.State is null ? StartQuery.Unknown : type.SortKey(to.State),
            LongestLease = to.State is null ? TimeSpan.Zero : type.LongestLease(to.State),
            KeepsFacets = from.Image.State is { } stored && Same(from.Facets, facets) && type.PlaceOf(stored) == place,
            Due = LastDue(commands),
            Events = events,
            Cause = events.All(one => one.Id is not null) ? LeastChain(commands).CreateId() : null,
            Receipts = Receipts(commands),
            Spans = Spans(commands),
        };
    }

    /// <summary>Returns the size of a state that is too large, or null if it fits.</summary>
    private static int? TooLarge(string text, int reserved)
    {
        if ((text.Length * 3) + reserved <= RecordWrite.StateBytesMax) return null;
        var bytes = Encoding.UTF8.GetByteCount(text) + reserved;
        return bytes > RecordWrite.StateBytesMax ? bytes : null;
    }

    private static CausalChain LeastChain<TState>(IReadOnlyList<PendingCommand<TState>> commands)
        where TState : class
    {
        var least = commands.Count == 0 ? CausalChain.None : commands[0].By.Chain.OfEvents();
        for (var i = 1; i < commands.Count && least.Hops > 0; i++) least = least.Least(commands[i].By.Chain.OfEvents());
        return least;
    }

    private static DueChange LastDue<TState>(IReadOnlyList<PendingCommand<TState>> commands)
        where TState : class
    {
        for (var i = commands.Count - 1; i >= 0; i--)
        {
            if (commands[i].Due.Changes) return commands[i].Due;
        }

        return DueChange.Keep;
    }

    private static ImmutableArray<NewReceipt> Receipts<TState>(IReadOnlyList<PendingCommand<TState>> commands)
        where TState : class
    {
        // Most commits have one command, and most commands no receipt; then nothing is copied.
        if (commands.Count == 1) return commands[0].Receipts();
        ImmutableArray<NewReceipt>.Builder? receipts = null;
        for (var i = 0; i < commands.Count; i++)
        {
            var some = commands[i].Receipts();
            if (!some.IsEmpty) (receipts ??= ImmutableArray.CreateBuilder<NewReceipt>()).AddRange(some);
        }

        return receipts?.DrainToImmutable() ?? [];
    }

    private static ImmutableArray<CommitSpan> Spans<TState>(IReadOnlyList<PendingCommand<TState>> commands)
        where TState : class
    {
        ImmutableArray<CommitSpan>.Builder? spans = null;
        for (var i = 0; i < commands.Count; i++)
        {
            if (commands[i].Span.IsTraced) (spans ??= ImmutableArray.CreateBuilder<CommitSpan>()).Add(commands[i].Span);
        }

        // Most requests are not traced.
        return spans?.DrainToImmutable() ?? [];
    }

    private static ImmutableArray<NewEvent> Events<TState>(IReadOnlyList<PendingCommand<TState>> commands)
        where TState : class
    {
        List<CausedEvent>? events = null;
        for (var i = 0; i < commands.Count; i++)
        {
            var command = commands[i];
            if (!command.Events.IsEmpty) (events ??= []).AddRange(WithCauses(command.Events, command.By, command.Metadata));
        }

        // Most commits have none.
        if (events is null) return [];
        var latest = new Dictionary<string, (int Index, CausalChain Chain)>();
        foreach (var (index, (@event, _, chain)) in events.Index())
        {
            if (!@event.LatestOnly) continue;

            // The event also reports the changes that it replaces, and those may be no part of a loop.
            var least = latest.TryGetValue(@event.Type, out var replaced) ? chain.Least(replaced.Chain) : chain;
            latest[@event.Type] = (index, least);
        }

        var written = ImmutableArray.CreateBuilder<NewEvent>(events.Count);
        foreach (var (index, caused) in events.Index())
        {
            var type = caused.Event.Type;
            if (!caused.Event.LatestOnly) written.Add(Serialize(caused));
            else if (latest[type].Index == index) written.Add(Serialize(caused with { Chain = latest[type].Chain }));
        }

        return written.DrainToImmutable();
    }

    private static IEnumerable<CausedEvent> WithCauses(ImmutableArray<RecordEvent> events, CalledBy by, Metadata? metadata)
    {
        // A subscription gets all events of a type or none, so each of them can continue the chain.
        var siblings = by.Chain.Hops > 0 ? events.Where(one => !one.LatestOnly).CountBy(one => one.Type).ToDictionary() : null;
        foreach (var @event in events)
        {
            var chain = (@event.Chain ?? by.Chain.OfEvents()).Widen(siblings?.GetValueOrDefault(@event.Type, 1) ?? 1);
            if (@event.IsDue) yield return new(@event, By: null, CausalChain.None);
            else yield return new(@event with { Metadata = Complete(@event.Metadata, metadata) }, by.Name, chain);
        }
    }

    /// <summary>An event with metadata of its own can take its command's trace, but never its context.</summary>
    private static Metadata? Complete(Metadata? own, Metadata? ofCommand)
        => own is null ? ofCommand : Metadata.Of(own.Trace ?? ofCommand?.Trace, own.Context);

    private static NewEvent Serialize(CausedEvent caused)
    {
        var (@event, by, chain) = caused;
        return new(@event.Type, StateJson.WriteWhole(@event.Data, @event.Data.GetType()), by ?? "")
        {
            Id = @event.Id ?? chain.CreateId(),
            Metadata = @event.Metadata?.ToJson(),
            HasContext = @event.Metadata?.Context is not null,
        };
    }

    private readonly record struct CausedEvent(RecordEvent Event, string? By, CausalChain Chain);
}

/// <summary>A command would have made the state larger than the limit. It was not carried out; other commands are not affected.</summary>
internal sealed class RecordTooLargeException(int bytes, int bytesMax)
    : Exception($"The state would have {bytes} bytes. The maximum is {bytesMax}.")
{
    public int Bytes { get; } = bytes;

    public int BytesMax { get; } = bytesMax;
}
