using System.Text.RegularExpressions;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Compatibility;

/// <summary>A setting exists if a server asks its configuration for it.</summary>
public sealed partial class ReleasedSettingTests
{
    private const string SettingsFile = "settings.txt";

    // The members of a nested object are read only if it exists. The server is never started, so it calls none of these addresses.
    private static readonly Dictionary<string, string?> NestedObjects = new()
    {
        ["Actors:Storage:Provider"] = "Memory",
        ["Actors:Entities:Types:document:Ttl"] = "01:00:00",
        ["Actors:Sagas:Secrets:hotel"] = "secret",
        ["Actors:Security:Certificates:AuthoritiesFile"] = null,
        ["Actors:Security:Certificates:Grants:0:To"] = "spiffe://example.com/worker",
        ["Actors:Security:Certificates:Grants:0:Can:0"] = "locks:write:orders.*",
        ["Actors:Security:Issuers:0:Issuer"] = "https://issuer.invalid",
        ["Actors:Security:Issuers:0:Grants:0:To"] = "worker",
        ["Actors:Security:Issuers:0:Grants:0:Can:0"] = "locks:write:orders.*",
        ["Actors:ServiceTokens:Url"] = "https://actors.invalid",
    };

    // A single node does not read the settings of failovers.
    private static readonly Dictionary<string, string?> Cluster = new()
    {
        ["Actors:Clustering:Provider"] = "Postgres",
        ["Actors:Storage:Provider"] = "Postgres",
        ["ConnectionStrings:actors-postgres"] = "Host=db.invalid",
    };

    [Fact]
    public async Task Every_released_setting_is_read() => Recordings.AssertKept(SettingsFile, await FindAsync());

    [Fact]
    [Trait("Category", "Record")]
    public async Task The_recording_has_every_kind_of_setting()
    {
        HashSet<string> samples =
        [
            "Actors:Locks:WaitersMax", "Actors:Silo:Port", "Actors:Security:Issuers:0:Audience", "Actors:Security:Tls:KeyFile",
            "Actors:ServiceTokens:TokenFile", "Actors:OrleansDashboard", "ConnectionStrings:actors-redis", "ACTORS_URL",
        ];
        var settings = await FindAsync();
        Assert.Empty(samples.Except(settings));
        Recordings.Write(SettingsFile, settings);
    }

    /// <summary>Returns every key that is read, including sections, and the variables of the command.</summary>
    internal static async Task<List<string>> FindAsync()
        => [.. await FindInServerAsync([]), .. await FindInServerAsync(Cluster), .. FindInPrograms()];

    private static async Task<HashSet<string>> FindInServerAsync(Dictionary<string, string?> settings)
    {
        var reads = new ConfigurationReads();
        var builder = WebApplication.CreateBuilder();
        builder.Configuration.Sources.Clear();
        builder.Configuration.AddInMemoryCollection(NestedObjects).AddInMemoryCollection(settings).Add(reads);
        builder.AddActorsServer();
        builder.Services.AddServiceTokens("orders");
        await using var server = builder.Build();
        server.Services.GetRequiredService<IStartupValidator>().Validate();
        return reads.Keys;
    }

    // The executables read a few settings themselves, and the command passes variables to the scripts that it runs.
    private static IEnumerable<string> FindInPrograms()
        => from folder in new[] { "silo", "client", "src/Actors.Cli" }
           from path in Directory.EnumerateFiles(Path.Combine(Repository.Root, folder), "*.cs", SearchOption.AllDirectories)
           from Match match in SettingLiteral().Matches(File.ReadAllText(path))
           select match.Groups["name"].Value;

    // ACTORS_KEEPER only connects two processes of the command.
    [GeneratedRegex(@"""(?<name>Actors(:\w+)+|ACTORS_(?!KEEPER)[A-Z_]+)""")]
    private static partial Regex SettingLiteral();

    private sealed class ConfigurationReads : ConfigurationProvider, IConfigurationSource
    {
        internal HashSet<string> Keys { get; } = [];

        public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

        public override bool TryGet(string key, out string? value)
        {
            if (key.Split(':') is ["Actors" or "ConnectionStrings", _, ..]) Keys.Add(key);
            return base.TryGet(key, out value);
        }
    }
}
