using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>
/// The setting <c>Actors:Defaults</c>, which selects the defaults of a release. A program without it keeps those of 0.5.0, because it may
/// rely on them. A better default never gets a setting of its own.
/// </summary>
internal sealed class ActorsDefaults
{
    internal const string Current = "0.6";
    internal const string Released = "0.5";

    /// <summary>The release as the setting spells it, or null.</summary>
    public string? Defaults { get; set; }

    /// <summary>The argument of <c>UseDefaults</c>, or null.</summary>
    internal string? InCode { get; set; }

    /// <summary>The release as its first two numbers; null if none is selected.</summary>
    internal string? Release => Normalize(Defaults) ?? Normalize(InCode);

    /// <summary>Whether the program has selected the defaults of 0.6.</summary>
    internal bool AreSafe => Release == Current;

    /// <summary>Whether steps keep the few attempts of the earlier defaults. The saga lab sets this, to get to their undos.</summary>
    internal bool ShortensOutages { get; set; }

    internal static void AddTo(IServiceCollection services) => services.AddActorsOptions<ActorsDefaults, Validator>("Actors");

    private static string? Normalize(string? release)
    {
        if (string.IsNullOrWhiteSpace(release)) return null;
        var text = release.Trim().Trim('"').TrimStart('v', 'V').Replace(',', '.');
        return Version.TryParse(text, out var version) ? version.ToString(2) : text;
    }

    private sealed class Validator : IValidateOptions<ActorsDefaults>
    {
        private const string Allowed = $"Use '{Current}' for the newest defaults, or '{Released}' to keep the earlier ones.";

        public ValidateOptionsResult Validate(string? name, ActorsDefaults options)
        {
            var inCode = Normalize(options.InCode);
            var conflict = $"The program calls UseDefaults with '{inCode}'. Select the same release in both places, or remove one.";
            return new SettingsCheck("Actors")
                .Require(nameof(Defaults), options.Release, options.Release is null or Current or Released, Allowed)
                .Require(nameof(Defaults), options.Release, inCode is null || inCode == options.Release, conflict)
                .Result();
        }
    }
}
