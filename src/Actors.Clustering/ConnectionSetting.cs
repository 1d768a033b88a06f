using Microsoft.Extensions.Configuration;

namespace Actors.Clustering;

/// <summary>One of our connection strings. Earlier releases know only its name with a hyphen, which a shell and systemd refuse.</summary>
internal sealed class ConnectionSetting
{
    internal const string Section = "ConnectionStrings";

    private readonly string _name;
    private readonly string _olderName;

    private ConnectionSetting(string name) => (_name, _olderName) = (name, name.Replace('_', '-'));

    internal static ConnectionSetting Postgres { get; } = new("actors_postgres");

    internal static ConnectionSetting Redis { get; } = new("actors_redis");

    /// <summary>All spellings of both.</summary>
    internal static IEnumerable<string> Keys
        => Both.SelectMany(one => new[] { one._name, one._olderName }).Select(name => $"{Section}:{name}");

    private static ConnectionSetting[] Both => [Postgres, Redis];

    /// <summary>Reports spellings with different values. To choose one of them could open the wrong database.</summary>
    internal static IEnumerable<string> FindConflicts(IConfiguration configuration)
        => from setting in Both
           let older = configuration.GetConnectionString(setting._olderName)
           where !string.IsNullOrEmpty(older) && older != setting.Read(configuration)
           select $"{Section}:{setting._name} and {Section}:{setting._olderName} are one setting, but have different values. "
               + $"Write {setting._name} in all files, variables and arguments. A later source then overrides an earlier one.";

    internal string? Read(IConfiguration configuration) => configuration.GetConnectionString(NameIn(configuration));

    /// <summary>Returns the spelling that has the value.</summary>
    internal string NameIn(IConfiguration configuration)
    {
        var hasValue = !string.IsNullOrEmpty(configuration.GetConnectionString(_name));
        var hasOlderValue = !string.IsNullOrEmpty(configuration.GetConnectionString(_olderName));
        return hasOlderValue && !hasValue ? _olderName : _name;
    }
}
