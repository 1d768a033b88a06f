using System.Globalization;

namespace Actors.Storage;

/// <summary>How far a database has come. It only rises, unless the database goes back in time.</summary>
internal readonly record struct HighWaterMark(long Epoch, long Progress)
{
    internal static HighWaterMark Of(DatabaseReport report)
        => new(report.Epoch.Number, long.Parse(report.Meta.GetValueOrDefault(MetaKeys.Progress, "0"), CultureInfo.InvariantCulture));

    /// <summary>Returns null for a text that was cut off by a crash.</summary>
    internal static HighWaterMark? TryParse(string text) => text.Split('.') is [var first, var second]
        && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var epoch)
        && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out var progress)
            ? new HighWaterMark(epoch, progress)
            : null;

    internal bool IsBefore(HighWaterMark other) => (Epoch, Progress).CompareTo((other.Epoch, other.Progress)) < 0;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Epoch}.{Progress}");
}

/// <summary>A place outside the store, which a restore of the store leaves as it is. It keeps a text for each database id.</summary>
internal interface IStoreWitness
{
    Task<IReadOnlyDictionary<string, string>> ReadAsync(CancellationToken cancellationToken);

    Task WriteAsync(string database, string mark, CancellationToken cancellationToken);
}
