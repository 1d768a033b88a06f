namespace Actors.Records;

/// <summary>
/// A state and its version. Every command that writes gets its own version, even if several share a commit. Without a state there is no
/// record, and <see cref="Version"/> is the floor above which a new one starts. <see cref="Epoch"/> is that of the store when the
/// record was loaded: 0, or after a recovery a number above all versions and tokens from before it.
/// </summary>
internal readonly record struct RecordImage<TState>(TState? State, long Version, long Epoch = 0)
    where TState : class
{
    /// <summary>
    /// A number from the database's clock when the record was loaded. It is above all tokens that the store may have lost unnoticed.
    /// </summary>
    public long TokenFloor { get; init; }

    /// <summary>Whether a row of another type has the key. There is no state then, and none can be written.</summary>
    public bool IsTaken { get; init; }

    public bool Exists => State is not null;

    /// <summary>Returns the version of the next command. If that issues tokens, <paramref name="versionMin"/> is the last one.</summary>
    public long VersionAfter(long versionMin = 0) => Math.Max(checked(Math.Max(Version, Epoch) + 1), versionMin);

    /// <summary>Returns the fencing token or term that follows <paramref name="last"/>.</summary>
    public long TokenAfter(long last) => checked(Math.Max(last, Math.Max(Epoch, TokenFloor)) + 1);

    /// <summary>Whether a fencing token or term was issued before the last recovery. Its lease is never renewed or confirmed.</summary>
    public bool IsVoid(long token) => token > 0 && token <= Epoch;

    /// <summary>Returns the image after a command that writes.</summary>
    public RecordImage<TState> After(TState? next, long versionMin = 0) => this with { State = next, Version = VersionAfter(versionMin) };
}

/// <summary>What one command has made of a record, and when it was decided.</summary>
internal readonly record struct Transition<TState>(RecordImage<TState> Before, RecordImage<TState> After, Moment Now)
    where TState : class;

/// <summary>The committed state with its version, and the facets in the row.</summary>
internal readonly record struct StoredImage<TState>(RecordImage<TState> Image, Facets Facets)
    where TState : class;
