using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Sessions;

/// <summary>Options for sessions. Section <c>Actors:Sessions</c>.</summary>
internal sealed class SessionOptions
{
    /// <summary>
    /// The maximum number of leases that belong to one session. More are refused with <see cref="ActorsErrorCode.TooManyLocks"/>. Each one uses
    /// memory on the session's silo. 1 to 1,000,000. Default: 10,000.
    /// </summary>
    public int LeasesMax { get; set; } = 10_000;

    /// <summary>
    /// The maximum number of notes that a session's owner has not seen yet. They are part of the session's record. While there are this many, no
    /// more can be added. 1 to 300. Default: 256.
    /// </summary>
    public int NotesMax { get; set; } = 256;

    /// <summary>
    /// How long an ended session keeps its record, so that it cannot be opened again. Must be longer than any caller repeats a request. 1 min to
    /// 365 days. Default: 24 h.
    /// </summary>
    public TimeSpan EndedRetention { get; set; } = TimeSpan.FromHours(24);
}

internal sealed class SessionOptionsValidator : IValidateOptions<SessionOptions>
{
    public ValidateOptionsResult Validate(string? name, SessionOptions options) => new SettingsCheck(SessionServices.Section)
        .Range(nameof(options.LeasesMax), options.LeasesMax, 1, 1_000_000)
        .Range(nameof(options.NotesMax), options.NotesMax, 1, 300)
        .Range(nameof(options.EndedRetention), options.EndedRetention, TimeSpan.FromMinutes(1), TimeSpan.FromDays(365))
        .Result();
}
