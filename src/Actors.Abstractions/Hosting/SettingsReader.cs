using System.Collections;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>
/// Binds options to a section. A value that cannot be read keeps its default, and is reported with all other invalid settings when the host
/// starts. The framework's own binder would stop at the first one, or ignore it.
/// </summary>
internal sealed class SettingsReader<TOptions>(string section, IConfiguration configuration)
    : IConfigureOptions<TOptions>, IValidateOptions<TOptions>
    where TOptions : class
{
    public void Configure(TOptions options) => Read(options, "", new SettingsSection(section, configuration));

    public ValidateOptionsResult Validate(string? name, TOptions options)
    {
        var settings = new SettingsSection(section, configuration);
        Read(Activator.CreateInstance<TOptions>(), "", settings);
        return settings.Check.Result();
    }

    private static void Read(object options, string path, SettingsSection settings)
    {
        foreach (var property in options.GetType().GetProperties())
        {
            var key = path + property.Name;
            if (property.GetValue(options) is IDictionary entries and not IDictionary<string, string>)
            {
                var type = property.PropertyType.GenericTypeArguments[1];
                foreach (var name in settings.GetNames(key, "NAME"))
                {
                    settings.RequireSection($"{key}:{name}", type);
                    entries[name] = Activator.CreateInstance(type)!;
                    Read(entries[name]!, $"{key}:{name}:", settings);
                }
            }
            else if (settings.Get(key, property.PropertyType) is { } value)
            {
                property.SetValue(options, value);
            }
        }
    }
}
