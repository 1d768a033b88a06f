using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Actors.Clustering;
using Actors.Entities;
using Actors.Hosting;
using Actors.Input;
using Actors.Jobs;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Locks;
using Actors.Outbound;
using Actors.Sagas;
using Actors.Security;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Sweeping;
using Actors.Tests.Compatibility;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using SessionOptions = Actors.Sessions.SessionOptions;

namespace Actors.Tests.Layout;

/// <summary>A default in backticks is a plain value. Any other is described in words.</summary>
public sealed partial class SettingReferenceTests
{
    private const string Page = "settings.md";

    private static readonly string[] OlderSpellings = ["ConnectionStrings:actors-postgres", "ConnectionStrings:actors-redis"];

    // These defaults depend on the heap, and on whether there is a cluster.
    private static readonly string[] Computed = ["Actors:Http:BodyBytesMax", "Actors:Storage:Provider"];

    // Two classes are bound both to "Actors" and to a section of it.
    private static readonly (string Section, object Options)[] Sections =
    [
        ("Actors", new ClusteringOptions()),
        ("Actors", new StorageOptions()),
        ("Actors:Client", new ActorsClientOptions()),
        ("Actors:Clustering", new ClusteringOptions()),
        ("Actors:Clustering", new FailoverOptions()),
        ("Actors:Entities", new EntityOptions()),
        ("Actors:Entities:Types:{type}", new EntityTypeOptions()),
        ("Actors:Http", new ActorsHttpOptions()),
        ("Actors:Jobs", new JobQueueOptions()),
        ("Actors:Leaders", new LeaderOptions()),
        ("Actors:Leaders:Partitions", new PartitionOptions()),
        ("Actors:Locks", new LockOptions()),
        ("Actors:Logging", new ActorsLoggingOptions()),
        ("Actors:Outbound", new OutboundOptions()),
        ("Actors:Sagas", new SagaOptions()),
        ("Actors:Security", new SecurityOptions()),
        ("Actors:Security:Issuers:0", new IssuerOptions()),
        ("Actors:Security:Tls", new ClusterTlsOptions()),
        ("Actors:ServiceTokens", new ServiceTokensOptions()),
        ("Actors:Sessions", new SessionOptions()),
        ("Actors:Silo", new SiloEndpointOptions()),
        ("Actors:Storage", new RecordStoreOptions()),
        ("Actors:Storage", new StorageOptions()),
        ("Actors:Storage", new TemporaryStoreOptions()),
        ("Actors:Sweeping", new SweepOptions()),
    ];

    private static List<ReferencePage.Row> Settings => ReferencePage.ReadRows(Page, "setting");

    private static List<ReferencePage.Row> PostgresOptions => ReferencePage.ReadRows(Page, "option");

    [Fact]
    public async Task The_page_lists_the_settings_that_are_read()
    {
        var keys = (await ReleasedSettingTests.FindAsync()).Where(key => key.Contains(':', StringComparison.Ordinal)).ToList();
        var actual = keys.Where(key => !keys.Any(other => other.StartsWith($"{key}:", StringComparison.Ordinal)))
            .Except(OlderSpellings)
            .Select(WithPlaceholders);

        ReferencePage.AssertSame(actual, Settings.Select(row => row.Name));
    }

    // A start refuses every other name.
    [Fact]
    public void The_page_lists_the_settings_that_a_start_accepts()
        => ReferencePage.AssertSame(KnownSettings.All, Settings.Select(row => Regex.Replace(row.Name, @"\{\w+\}", "NAME")));

    [Fact]
    public void Each_default_is_that_of_its_option()
        => Assert.All(Settings.Where(row => !Computed.Contains(row.Name)), row => AssertDefault(FindDefault(row.Name), row["default"]));

    [Fact]
    public void The_page_lists_the_options_of_PostgreSQL()
    {
        var actual = typeof(PostgresStorageOptions).GetProperties().Select(property => property.Name)
            .Except([nameof(PostgresStorageOptions.ConnectionString)]);

        ReferencePage.AssertSame(actual, PostgresOptions.Select(row => row.Name));
    }

    [Fact]
    public void Each_default_of_PostgreSQL_is_that_of_its_option()
    {
        PostgresStorageOptions? defaults = null;
        WebApplication.CreateBuilder().AddActorsServer(actors => actors.UsePostgres("", options => defaults = options));

        Assert.All(PostgresOptions, row => AssertDefault(ReadProperty(defaults!, row.Name), row["default"]));
    }

    [Fact]
    public void The_manual_names_only_settings_that_exist()
    {
        var known = Settings.Select(row => row.Name).Concat(OlderSpellings).ToList();

        // The upgrade steps name the settings that are gone.
        var invented = from path in Directory.GetFiles(Path.Combine(Repository.Root, "docs"), "*.md")
                       where Path.GetFileName(path) != "upgrading.md"
                       from Match match in Setting().Matches(File.ReadAllText(path))
                       let key = match.Value.Replace("__", ":", StringComparison.Ordinal)
                       where !known.Any(setting => Names(key, setting))
                       select $"{Path.GetFileName(path)}: {match.Value}";

        Assert.Empty(invented);
    }

    /// <summary>Whether the key is the setting or one of its sections.</summary>
    private static bool Names(string key, string setting)
    {
        var (given, expected) = (key.Split(':'), setting.Split(':'));
        if (given.Length > expected.Length) return false;

        return given.Zip(expected).All(part => part.First == part.Second || part.Second is "0" or ['{', ..]);
    }

    private static string WithPlaceholders(string key) => key
        .Replace(":Types:document:", ":Types:{type}:", StringComparison.Ordinal)
        .Replace(":Secrets:hotel", ":Secrets:{name}", StringComparison.Ordinal);

    private static object? FindDefault(string key)
    {
        var separator = key.LastIndexOf(':');
        return Sections.Where(section => section.Section == key[..separator])
            .Select(section => ReadProperty(section.Options, key[(separator + 1)..]))
            .FirstOrDefault(value => value is not null);
    }

    private static object? ReadProperty(object options, string name)
        => options.GetType().GetProperty(name, BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)?.GetValue(options);

    private static void AssertDefault(object? actual, string cell)
    {
        var documented = cell.StartsWith('`') ? cell.Trim('`') : null;
        if (actual is TimeSpan duration)
        {
            Assert.NotNull(documented);
            Assert.Equal(duration, DurationText.Parse(documented));
            return;
        }

        var text = actual switch
        {
            null or "" => null,
            bool flag => flag ? "true" : "false",
            Uri url => url.OriginalString,
            _ => Convert.ToString(actual, CultureInfo.InvariantCulture),
        };
        Assert.Equal(text, documented);
    }

    [GeneratedRegex(@"\bActors((:|__)[A-Za-z0-9-]+(_[a-z]+)*)+")]
    private static partial Regex Setting();
}
