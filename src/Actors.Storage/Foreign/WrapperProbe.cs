using System.Collections.Concurrent;
using Actors.Storage.Memory;

namespace Actors.Storage;

/// <summary>
/// Finds our databases behind a user's wrapper, which cannot forward internal members. They report the calls that reach them in the
/// probe's flow of execution.
/// </summary>
internal sealed class WrapperProbe
{
    internal const string CopyRemedy = "Copy a RecordWrite, and each NewEvent that you change or replace, with 'with'.";

    private static readonly AsyncLocal<WrapperProbe?> Current = new();
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    // No record has this version, so every database refuses the write.
    private static readonly RecordWrite Conflicting = new()
    {
        Key = RecordKey.Create("probe", "wrapper"),
        Action = WriteAction.Update,
        ExpectedVersion = 1L << 53,
        Epoch = -1,
        State = "{}",
        Events = [new NewEvent("probe", "{}") { Id = Guid.NewGuid() }],
    };

    private readonly ConcurrentDictionary<IStoreMember, bool> _reached = new();
    private volatile RecordWrite? _arrived;
    private IStoreDriver? _named;

    /// <summary>The probe lasts until the calling async method returns.</summary>
    internal static WrapperProbe Begin() => Current.Value = new WrapperProbe();

    internal static void Report(IStoreMember reached, params IEnumerable<RecordWrite> writes)
    {
        if (Current.Value is not { } probe) return;
        probe._reached[reached] = true;
        probe._arrived ??= writes.FirstOrDefault(write => write.ExpectedVersion == Conflicting.ExpectedVersion);
    }

    /// <summary>Does not count as a call, because the store reads the ids of all databases whenever one opens.</summary>
    internal static string ReportId(IStoreDriver asked, string id)
    {
        Current.Value?._named = asked;
        return id;
    }

    /// <summary>Returns the database whose id a wrapper forwards, or null.</summary>
    internal static IStoreDriver? FindBehind(IRecordDatabase wrapper)
    {
        var (outer, probe) = (Current.Value, Begin());
        try
        {
            _ = wrapper.Id;
        }
        catch (Exception)
        {
            // An id need not be known before the migration. CheckAsync finds a database that is missed here.
        }

        Current.Value = outer;
        return probe._named;
    }

    internal static bool CanBeRestored(IStoreMember member) => member is not (MemoryMember or PlainMember);

    /// <summary>Refuses a wrapper that would lose the epoch of one of our databases. Returns what it lacks otherwise.</summary>
    internal async Task<string> CheckAsync(Type wrapper, IStoreMember expected, Func<RecordWrite, Task> commit, string remedy)
    {
        // Only what arrives counts. A failed or slow commit is no reason for a silo to stay down, and leads to the warning below.
        await Task.Run(() => commit(Conflicting)).WaitAsync(AnswerTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var restorable in _reached.Keys.Where(CanBeRestored))
        {
            var danger = $"{restorable.Place} would lose its safeguards, because {wrapper}";
            if (restorable != expected) throw restorable.Refuse($"{danger} hides it. {remedy}");
            if (_arrived?.IsCopyOf(Conflicting) is false) throw restorable.Refuse($"{danger} rebuilds its writes. {CopyRemedy}");
        }

        var limits = $"{wrapper} is no part of Actors, so purges and queries by index are refused, sagas are sorted without an index, "
            + "and loops through events that it adds in writes of its own are not stopped.";
        if (_arrived is not null && expected is not PlainMember && _reached.ContainsKey(expected)) return limits;
        return $"{limits} Its test write was not seen in a database of Actors. Without one, tokens and versions can repeat after a "
            + "restore, and subscriptions that cause each other's events are not stopped.";
    }
}
