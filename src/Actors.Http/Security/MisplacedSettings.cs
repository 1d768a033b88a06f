using System.Text.RegularExpressions;
using Actors.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Security;

/// <summary>
/// Finds a token or key under a wrong name while its protection is off. With our prefix, it stops the start. Without, it can be the
/// application's own, and gets a warning.
/// </summary>
internal static partial class MisplacedSettings
{
    /// <summary>Users choose the names in these sections, and a front end does not read them.</summary>
    private static readonly string[] FreeSections = ["Actors:Sagas:Secrets:", "Actors:Entities:Types:"];

    /// <summary>Checks the settings when the host starts.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="protection">The protection.</param>
    /// <param name="isOn">Whether it is on, given the options as they are in the end.</param>
    internal static void AddCheck<TOptions>(IServiceCollection services, Protection protection, Func<TOptions, bool> isOn)
        where TOptions : class
        => services.AddSingleton<IValidateOptions<TOptions>>(provider => new Validator<TOptions>(provider, protection, isOn));

    private static ValidateOptionsResult Check(IServiceProvider services, Protection protection)
    {
        if (services.GetRequiredService<IConfiguration>() is not IConfigurationRoot configuration) return ValidateOptionsResult.Skip;
        var result = new ValidateOptionsResultBuilder();
        var variable = protection.Example.Replace(":", "__", StringComparison.Ordinal);
        var advice = $"{protection.Risk} without {protection.Example} ({variable}).";
        foreach (var key in services.GetRequiredService<AskedSettings>().FindUnread(configuration))
        {
            var letters = AskedSettings.Letters(key);
            if (!letters.Contains(protection.Word, StringComparison.Ordinal) || HasAnotherCheck(key, protection)) continue;
            var isSpecific = letters.Contains(protection.Name, StringComparison.Ordinal);
            if (OurPrefix().IsMatch(key) || (isSpecific && letters.StartsWith("ACTOR", StringComparison.Ordinal)))
            {
                result.AddError($"Unknown setting {key}. {advice} Rename or remove it.");
            }
            else if (isSpecific)
            {
                services.GetRequiredService<SettingsWarnings>().Log($"Actors does not read the setting {key}. {advice}");
            }
        }

        return result.Build();
    }

    private static bool HasAnotherCheck(string key, Protection protection)
    {
        if (MisspeltSecuritySettings.IsMisspelt(key)) return true;
        if (FreeSections.Any(section => key.StartsWith(section, StringComparison.OrdinalIgnoreCase))) return true;
        return !SettingsFiles.IsPath(key) && $"{key}:".StartsWith($"{protection.Setting}:", StringComparison.OrdinalIgnoreCase);
    }

    // A longer word, as in ActorPortal:Jwt:SecretKey, is the name of an application.
    [GeneratedRegex("^actor[a-z]?([^a-z]|security|storage|owner|secret)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OurPrefix();

    private sealed class Validator<TOptions>(IServiceProvider services, Protection protection, Func<TOptions, bool> isOn)
        : IValidateOptions<TOptions>
        where TOptions : class
    {
        public ValidateOptionsResult Validate(string? name, TOptions options)
            => isOn(options) ? ValidateOptionsResult.Success : Check(services, protection);
    }
}
