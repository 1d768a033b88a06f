using System.Globalization;

namespace Actors.Storage;

/// <summary>
/// An epoch is the time of the last recovery in microseconds since 2026, or 0. Numbers that were issued before are not above it, and
/// later ones are.
/// </summary>
internal static class Epochs
{
    /// <summary>Leaves room below 2^53, which JSON clients can still read.</summary>
    internal const long Max = 1L << 52;

    private static readonly DateTimeOffset Origin = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    // Two servers never have exactly the same time.
    private static readonly TimeSpan ClockErrorMax = TimeSpan.FromMinutes(1);

    internal static long At(DateTimeOffset time) => (time - Origin).Ticks / TimeSpan.TicksPerMicrosecond;

    /// <summary>
    /// Returns the number that a new fencing token must exceed. It trails the clock, so that the epoch of a recovery is above the token
    /// also on a server whose clock is a little behind. A clock that is absurdly far ahead gives no floor.
    /// </summary>
    internal static long TokenFloorAt(DateTimeOffset time) => At(time) <= Max ? At(time) - (long)ClockErrorMax.TotalMicroseconds : 0;

    internal static DateTimeOffset TimeOf(long epoch) => Origin.AddTicks(epoch * TimeSpan.TicksPerMicrosecond);

    /// <summary>Returns why a database's clock cannot give the next epoch, or null if it can.</summary>
    /// <param name="place">The database, as the subject of a sentence.</param>
    /// <param name="now">Its clock.</param>
    /// <param name="epoch">Its epoch.</param>
    /// <param name="lastEventAt">The time of its last event, if it has one.</param>
    internal static string? ExplainClock(string place, DateTimeOffset now, long epoch, DateTimeOffset? lastEventAt)
    {
        var isBehindEvents = now + ClockErrorMax < lastEventAt;
        if (At(now) > epoch && !isBehindEvents && At(now) <= Max) return null;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{place} needs a recovery, but its clock ({now.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC) does not fit its data, so fencing tokens "
            + $"could repeat. Correct the clock, or run 'actors store restored --above N' with a number above every token and version "
            + $"that was ever issued, and above {epoch}.");
    }
}

/// <summary>The epoch of one database, and whether it still holds grants.</summary>
/// <param name="Number">The epoch.</param>
/// <param name="IsHeld">Whether leases from before the recovery may still be in use.</param>
/// <param name="Hold">How long grants are held; null for <see cref="RecordStoreOptions.RestoreHold"/>.</param>
internal sealed record DatabaseEpoch(long Number, bool IsHeld = false, TimeSpan? Hold = null)
{
    /// <summary>Follows the seconds in <see cref="MetaKeys.Hold"/> while the store is paused.</summary>
    internal const string PauseMark = " (paused";

    // Release 0.3.0 cannot read the number, so it stops, and its error quotes this text.
    private const string PauseText = $"{PauseMark} until 'actors store resume', which needs silos of release 0.4.0 or later)";

    internal static DatabaseEpoch First { get; } = new(0);

    /// <summary>Whether the hold lasts until an operator resumes the store. See src/Actors.Runtime/Pausing/README.md.</summary>
    internal bool IsPaused { get; init; }

    /// <summary>Reads the entries <see cref="MetaKeys.Epoch"/> and <see cref="MetaKeys.Hold"/>.</summary>
    internal static DatabaseEpoch Parse(string? epoch, string? hold)
    {
        var number = long.Parse(epoch ?? "0", CultureInfo.InvariantCulture);
        if (hold is null) return new DatabaseEpoch(number);

        var parts = hold.Split(PauseMark);
        TimeSpan? length = parts[0].Length == 0 ? null : TimeSpan.FromSeconds(double.Parse(parts[0], CultureInfo.InvariantCulture));
        return new DatabaseEpoch(number, IsHeld: true, length) { IsPaused = parts.Length > 1 };
    }

    /// <summary>Returns a value of <see cref="MetaKeys.Hold"/> with the mark of a pause.</summary>
    internal static string Pause(string? hold) => (Parse(epoch: null, hold) with { IsPaused = true }).HoldText;

    /// <summary>The value of <see cref="MetaKeys.Hold"/> while grants are held.</summary>
    internal string HoldText => Hold?.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture) + (IsPaused ? PauseText : "");

    /// <summary>Returns the epoch after a recovery. It keeps a pause, and without a hold of its own one that has not ended.</summary>
    internal DatabaseEpoch Next(long number, TimeSpan? hold, bool pauses)
        => this with { Number = number, IsHeld = true, Hold = hold ?? Hold, IsPaused = IsPaused || pauses };
}
