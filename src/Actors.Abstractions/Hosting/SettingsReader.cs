using System.Collections;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>
/// Binds options to a section. A value that cannot be read keeps its default, and is reported with all other invalid settings when the host
/// starts. The framework's own binder would stop at the first one, or ignore it.
/// </summary>
internal sealed class SettingsReader<TOptions>(string section, IConfiguration configuration) : IConfigureOptions<TOptions>, IValidateOptions<TOptions>
    where TOptions : class
{
    public void Configure(TOptions options) => Read(options, "", new SettingsCheck(section));

    public ValidateOptionsResult Validate(string? name, TOptions options)
    {
        var check = new SettingsCheck(section);
        Read(Activator.CreateInstance<TOptions>(), "", check);
        return check.Result();
    }

    private void Read(object options, string path, SettingsCheck check)
    {
        foreach (var property in options.GetType().GetProperties())
        {
            var key = path + property.Name;
            var setting = configuration.GetSection($"{section}:{key}");
            if (property.GetValue(options) is IDictionary entries and not IDictionary<string, string>)
            {
                foreach (var child in setting.GetChildren())
                {
                    entries[child.Key] = Activator.CreateInstance(property.PropertyType.GenericTypeArguments[1])!;
                    Read(entries[child.Key]!, $"{key}:{child.Key}:", check);
                }

                continue;
            }

            try
            {
                if (setting.Get(property.PropertyType) is { } value) property.SetValue(options, value);
            }
            catch (InvalidOperationException)
            {
                check.Require(key, setting.Value, false, Allowed(Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType));
            }
        }
    }

    private static string Allowed(Type type) => type == typeof(bool) ? "Use true or false."
        : type.IsEnum ? $"Use one of these: {string.Join(", ", Enum.GetNames(type).Skip(1))}."
        : type == typeof(TimeSpan) ? "Use a duration, such as 00:00:05."
        : "Use a number.";
}
