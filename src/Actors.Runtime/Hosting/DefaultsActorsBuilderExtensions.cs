using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Orleans.Hosting;

/// <summary>Selects the defaults of a release.</summary>
public static class DefaultsActorsBuilderExtensions
{
    /// <summary>
    /// Selects the defaults of a release, as the setting <c>Actors:Defaults</c> does. Later releases keep them for your program. Without
    /// either, a silo has the defaults of 0.5, with which an outage of a minute makes a saga compensate.
    /// </summary>
    /// <param name="actors">The builder.</param>
    /// <param name="release">"0.6" for the newest defaults, or "0.5" for the earlier ones. No other release has changed them.</param>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.UseDefaults("0.6").AddSaga&lt;Transfer&gt;());
    /// </code>
    /// </example>
    public static ActorsBuilder UseDefaults(this ActorsBuilder actors, string release)
    {
        ArgumentNullException.ThrowIfNull(actors);
        ArgumentException.ThrowIfNullOrWhiteSpace(release);
        actors.Services.Configure<ActorsDefaults>(defaults => defaults.InCode = release);
        return actors;
    }
}
