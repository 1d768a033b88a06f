using System.ComponentModel;
using System.Reflection;
using Actors.Input;
using Microsoft.Extensions.Configuration;

namespace Actors.Hosting;

/// <summary>
/// Reads the settings of a section, and collects what is wrong with them. The framework's binder drops an item that it cannot convert, and
/// ignores a single value for a list. So each value is checked here, and the binder gets a copy of those that it can read.
/// </summary>
internal sealed class SettingsSection(string section, IConfiguration configuration)
{
    /// <summary>Stands for a value in the wrong place, which can be a secret.</summary>
    private const string Hidden = "***";

    private readonly Dictionary<string, string?> _readable = new(StringComparer.OrdinalIgnoreCase);

    internal SettingsCheck Check { get; } = new(section);

    /// <summary>Returns a setting, or <paramref name="fallback"/> if it is missing or cannot be read.</summary>
    internal T Get<T>(string key, T fallback) => Get(key, typeof(T)) is T value ? value : fallback;

    /// <summary>Returns a setting, or null if it is missing or cannot be read.</summary>
    internal object? Get(string key, Type type)
    {
        _readable.Clear();
        Copy(key, type);
        if (_readable.Count == 0) return null;
        if (EmptyList(key, type) is { } empty) return empty;
        try
        {
            return new ConfigurationBuilder().AddInMemoryCollection(_readable).Build().GetSection(key).Get(type);
        }
        catch (InvalidOperationException)
        {
            Check.Require(key, Hidden, false, $"Use settings from which a {type.Name} can be created.");
            return null;
        }
    }

    /// <summary>Returns the names of the items of a list or dictionary.</summary>
    /// <param name="key">The list or dictionary.</param>
    /// <param name="example">The name of an item, for the message.</param>
    internal List<string> GetNames(string key, string example)
    {
        var item = $"{Variable(key)}__{example}";
        var advice = $"It is a list. Give each item a setting of its own, such as {item} or {item}_FILE.";
        Check.Require(key, Hidden, string.IsNullOrEmpty(Find(key).Value), advice);

        // The tests of the manual find the settings by the names that are read, so an empty list must have one too.
        if (example == "0") _ = Find($"{key}:0").Value;
        return [.. Find(key).GetChildren().Select(child => child.Key)];
    }

    /// <summary>Refuses a single value in the place of an object.</summary>
    internal void RequireSection(string key, Type type)
    {
        if (string.IsNullOrEmpty(Find(key).Value)) return;
        var members = string.Join(", ", type.GetProperties().Select(NameOf));
        Check.Require(key, Hidden, false, $"It is a section. Set its members: {members}. In a list, put the item's number before them.");
    }

    // The binder of .NET 10.0.0 throws for an empty list whose type is an interface, such as IReadOnlyList.
    private Array? EmptyList(string key, Type type)
    {
        if (_readable.GetValueOrDefault(key) != "" || !type.IsInterface || ItemTypeOf(type) is not { } item) return null;

        var empty = Array.CreateInstance(item, 0);
        var isReadOnly = !typeof(ICollection<>).MakeGenericType(item).IsAssignableFrom(type);
        return isReadOnly && type.IsInstanceOfType(empty) ? empty : null;
    }

    private void Copy(string key, Type type)
    {
        if (type == typeof(object) || type == typeof(IConfigurationSection))
        {
            foreach (var (path, value) in Find(key).AsEnumerable().Where(setting => setting.Value is not null))
            {
                _readable[path[(section.Length + 1)..]] = value;
            }
        }
        else if (type == typeof(byte[]) || TypeDescriptor.GetConverter(type).CanConvertFrom(typeof(string)))
        {
            CopyValue(key, type);
        }
        else if (ItemTypeOf(type) is { } item)
        {
            CopyItems(key, item);
        }
        else
        {
            CopyMembers(key, type);
        }
    }

    private void CopyValue(string key, Type type)
    {
        var setting = Find(key);
        if (setting.Value is not { } text)
        {
            Check.Require(key, Hidden, !setting.GetChildren().Any(), "Use a single value, not a list or a section.");
            return;
        }

        if (type == typeof(TimeSpan) || (type == typeof(TimeSpan?) && text.Length > 0))
        {
            if (ReadDuration(key, text) is { } duration) _readable[key] = duration.ToString();
        }
        else if (SettingsText.Normalize(text, type) is { } readable)
        {
            _readable[key] = readable;
        }
        else
        {
            Check.Require(key, text, false, SettingsText.Allowed(type));
        }
    }

    private TimeSpan? ReadDuration(string key, string text)
    {
        try
        {
            return DurationText.Parse(text);
        }
        catch (FormatException fault)
        {
            Check.Require(key, text, false, fault.Message);
            return null;
        }
    }

    private void CopyItems(string key, Type item)
    {
        var isDictionary = item.IsGenericType && item.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
        foreach (var name in GetNames(key, isDictionary ? "NAME" : "0"))
        {
            Copy($"{key}:{name}", isDictionary ? item.GenericTypeArguments[1] : item);
        }

        // An empty array in JSON.
        if (Find(key).Value == "" && !Find(key).GetChildren().Any()) _readable[key] = "";
    }

    private void CopyMembers(string key, Type type)
    {
        RequireSection(key, type);
        if (!Find(key).GetChildren().Any()) return;

        // The binder creates only objects that have a child. One whose members are all misspelt must reach its validator too.
        _readable[$"{key}:-"] = "";
        foreach (var property in type.GetProperties()) Copy($"{key}:{NameOf(property)}", property.PropertyType);
    }

    private IConfigurationSection Find(string key) => configuration.GetSection($"{section}:{key}");

    private string Variable(string key) => SettingNames.VariableOf($"{section}:{key}");

    private static string NameOf(PropertyInfo property)
        => property.GetCustomAttribute<ConfigurationKeyNameAttribute>()?.Name ?? property.Name;

    private static Type? ItemTypeOf(Type type) => type.GetInterfaces().Append(type)
        .FirstOrDefault(contract => contract.IsGenericType && contract.GetGenericTypeDefinition() == typeof(IEnumerable<>))
        ?.GenericTypeArguments[0];
}
