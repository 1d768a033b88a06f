using System.Globalization;
using Actors.Input;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>
/// Collects all invalid settings of a section. Each message has the setting, its value, what is allowed, and the environment variable. Values from files are
/// not shown, because they can be secrets.
/// </summary>
internal sealed class SettingsCheck(string section)
{
    private readonly List<string> _wrong = [];

    /// <summary>Requires a value within a range, ends included.</summary>
    public SettingsCheck Range<T>(string key, T value, T min, T max)
        where T : IComparable<T>
        => Require(key, value, value.CompareTo(min) >= 0 && value.CompareTo(max) <= 0, $"Use a value from {Text(min)} to {Text(max)}.");

    /// <summary>Requires a condition. <paramref name="allowed"/> is a sentence that says what to use.</summary>
    public SettingsCheck Require<T>(string key, T value, bool holds, string allowed)
    {
        if (holds) return this;
        var text = Text(value);
        var stray = StrayCharacters.Explain(text);
        return Add(key, text, stray is null ? allowed : $"{allowed} {stray}");
    }

    /// <summary>Refuses stray characters around a path or a name, which would make it another one.</summary>
    /// <param name="key">The setting.</param>
    /// <param name="value">Its value.</param>
    /// <param name="advice">A further sentence for the message, with a space before it.</param>
    public SettingsCheck RequireClean(string key, string value, string advice = "")
        => StrayCharacters.Explain(value) is { } stray ? Add(key, value, stray + advice) : this;

    /// <summary>Returns all messages, or success.</summary>
    public ValidateOptionsResult Result() => _wrong.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(_wrong);

    private SettingsCheck Add(string key, string value, string advice)
    {
        var variable = SettingNames.VariableOf($"{section}:{key}");
        _wrong.Add(SettingsFiles.Find($"{section}:{key}") is var (named, path)
            ? $"{section}:{key} is not valid. {advice} Its value is in the file '{EchoedText.MaskPath(path)}', "
                + $"which the environment variable {named} names."
            : $"{section}:{key} is '{EchoedText.Escape(Mask(key, value))}'. {advice} The environment variable is {variable}.");
        return this;
    }

    private static string Mask(string key, string value)
        => key.EndsWith("File", StringComparison.Ordinal) ? EchoedText.MaskPath(value) : EchoedText.Mask(value);

    private static string Text<T>(T value) => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";
}
