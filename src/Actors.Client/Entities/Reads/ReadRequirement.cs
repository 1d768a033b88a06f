namespace Actors.Entities.Reads;

/// <summary>What a reader accepts: <see cref="ReadOptions"/> with its defaults applied.</summary>
internal readonly record struct ReadRequirement(long? MinVersion, TimeSpan MaxAge)
{
    /// <summary>Bounds how long a copy outlasts a purge.</summary>
    internal static readonly TimeSpan AgeLimit = TimeSpan.FromMinutes(5);

    // Without a limit, a reader that only passes on what it has seen would never see another caller's change.
    private static readonly TimeSpan AgeWithVersion = TimeSpan.FromSeconds(1);

    /// <summary>Whether no copy can satisfy it.</summary>
    internal bool IsLinearizable => MaxAge == TimeSpan.Zero || MinVersion == 0;

    internal static Refusal? Validate(ReadOptions options)
    {
        if (options.MinVersion < 0) return Invalid($"The minimum version is {options.MinVersion}. Use a version that you have seen, or 0.");
        if (options.MaxAge < TimeSpan.Zero) return Invalid($"The maximum age is {options.MaxAge}. Use 0 or more.");
        return null;
    }

    internal static ReadRequirement Of(ReadOptions options)
    {
        var age = options.MaxAge ?? (options.MinVersion is null ? TimeSpan.Zero : AgeWithVersion);
        return new ReadRequirement(options.MinVersion, age < AgeLimit ? age : AgeLimit);
    }

    /// <summary>Whether a copy may be returned. It is null if the entity did not exist.</summary>
    internal bool Accepts(EntityDescription? copy, TimeSpan age)
    {
        if (age > MaxAge) return false;
        return MinVersion is null || copy?.Version >= MinVersion;
    }

    /// <summary>Returns what is wrong with a read's result, or null. A missing entity may have been deleted since.</summary>
    internal Refusal? Check(EntityDescription? current)
    {
        if (current is null || MinVersion is not { } required || current.Version >= required) return null;
        var detail = $"The {current.Type} '{current.Id}' has version {current.Version}, but the read requires at least {required}. That "
            + "version belongs to another entity, or was lost in a restore. Read without a minimum version, and use the result's.";
        return new Refusal(ActorsErrorCode.VersionAhead, detail).With("version", current.Version);
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
