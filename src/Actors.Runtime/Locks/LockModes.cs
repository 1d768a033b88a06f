using System.Collections.Immutable;
using System.Text;
using System.Text.Encodings.Web;

namespace Actors.Locks;

/// <summary>The rules for which leases of a lock can exist together.</summary>
internal static class LockModes
{
    /// <summary>The maximum number of holders, whatever the permits are. They are stored in one row.</summary>
    private const int HoldersMax = 1000;

    /// <summary>Leaves room in the row for the largest further holder, the history and revocations.</summary>
    private const int HoldersBytesMax = 900_000;

    /// <summary>The names, numbers and times of a holder.</summary>
    private const int HolderBytes = 400;

    /// <summary>The quotation marks, the colon and the comma of an entry of metadata.</summary>
    private const int EntryBytes = 6;

    internal static bool AreCompatible(LockMode one, LockMode other) => (one, other) is
        (LockMode.Shared, LockMode.Shared or LockMode.Upgradeable) or (LockMode.Upgradeable, LockMode.Shared);

    /// <summary>Whether another lease of this mode can be granted next to the present ones.</summary>
    internal static bool Fits(LockMode mode, ImmutableArray<LockLease> holders, int? permits)
    {
        if (holders.IsEmpty) return true;
        if (mode == LockMode.Semaphore) return holders[0].Mode == LockMode.Semaphore && holders.Length < permits && HasRoom(holders);
        foreach (var holder in holders)
        {
            if (!AreCompatible(mode, holder.Mode)) return false;
        }

        return HasRoom(holders);
    }

    /// <summary>Returns why a request does not fit the present use of the lock, or null.</summary>
    /// <param name="request">The request.</param>
    /// <param name="used">The mode of a holder or waiter; null if there is none.</param>
    /// <param name="permits">The present number of permits.</param>
    internal static LockReply.Refused? Validate(AcquireLock request, LockMode? used, int? permits)
    {
        var counts = request.Mode == LockMode.Semaphore;
        if (used is { } mode && counts != (mode == LockMode.Semaphore))
        {
            return Conflict(
                $"The lock is in use as a {(counts ? "reader-writer lock" : "semaphore")}. Use the same kind of mode, wait until the lock is free, or use another name.",
                mode, permits);
        }

        if (!counts) return null;
        if (used is not null && request.Permits is { } asked && asked != permits)
        {
            return Conflict($"The semaphore has {permits} permit{(permits == 1 ? "" : "s")}, not {asked}. Omit 'permits', or change the number first.", used.Value, permits);
        }

        return request.Permits is null && permits is null
            ? new LockReply.Refused(new Refusal(ActorsErrorCode.InvalidRequest, "The semaphore has no number of permits yet. Set 'permits'."))
            : null;
    }

    private static bool HasRoom(ImmutableArray<LockLease> holders)
    {
        if (holders.Length >= HoldersMax) return false;
        var bytes = 0;
        foreach (var holder in holders)
        {
            bytes += HolderBytes + BytesOf(holder.Id) + BytesOf(holder.Owner);
            bytes += BytesOf(holder.By) + BytesOf(holder.Session) + BytesOf(holder.Scope);
            foreach (var (key, value) in holder.Metadata) bytes += EntryBytes + BytesOf(key) + BytesOf(value);
        }

        return bytes < HoldersBytesMax;
    }

    /// <summary>A character takes up to six bytes of the row if it is escaped, as both halves of an emoji are.</summary>
    private static int BytesOf(string? text)
    {
        if (text is null) return 0;
        var isPlain = !text.AsSpan().ContainsAnyExceptInRange(' ', '~') && !text.AsSpan().ContainsAny('"', '\\');
        return isPlain ? text.Length : Encoding.UTF8.GetByteCount(text) + (5 * text.Count(IsEscaped));
    }

    private static bool IsEscaped(char character)
        => char.IsSurrogate(character) || JavaScriptEncoder.UnsafeRelaxedJsonEscaping.WillEncode(character);

    private static LockReply.Refused Conflict(string detail, LockMode used, int? permits)
    {
        var refusal = new Refusal(ActorsErrorCode.LockModeConflict, detail).With("mode", WireNames.Of(used));
        return new LockReply.Refused(permits is { } number && used == LockMode.Semaphore
            ? refusal.With("permits", number)
            : refusal);
    }
}
