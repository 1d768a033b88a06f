using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Actors.Clustering;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Tests.Compatibility;
using Actors.Tests.Support;

namespace Actors.Tests.Hosting;

/// <summary>A shell and systemd accept only letters, digits and underscores in the name of a variable.</summary>
public sealed partial class VariableNameTests
{
    private const string Postgres = "Actors:Clustering:Provider=Postgres";

    [Fact]
    public async Task Every_setting_is_read_under_a_name_that_a_shell_accepts()
    {
        var keys = await ReleasedSettingTests.FindAsync();

        Assert.True(keys.Count > 100, $"Only {keys.Count} settings were found.");
        Assert.Empty(keys.Select(key => Regex.Replace(key, "[^A-Za-z0-9_:]", "_")).Except(keys));
    }

    [Fact]
    public void Messages_pages_and_deployments_name_only_such_variables()
    {
        string[] folders = ["src", "docs", "deploy"];
        var refused = from path in Repository.Files("*")
                      where folders.Any(folder => Repository.Under(path, folder))
                      where !path.EndsWith("upgrading.md", StringComparison.Ordinal)
                      from line in File.ReadLines(path)
                      where line.Contains("__", StringComparison.Ordinal) && WithHyphen().IsMatch(line)
                      select $"{Repository.Relative(path)}: {line.Trim()}";

        // The manifests' Secret has keys of that form. They are no variables, and existing Secrets have them.
        Assert.All(refused, line => Assert.Matches(@"\{key: |secret\.example\.yaml: ", line));
    }

    [Theory]
    [InlineData("Postgres", "actors_postgres")]
    [InlineData("Postgres", "actors-postgres")]
    [InlineData("Postgres", "actors_postgres ACTORS-POSTGRES")]
    [InlineData("Redis", "actors_postgres actors_redis")]
    public async Task A_connection_string_has_two_spellings(string provider, string names)
    {
        var addresses = names.Split(' ')
            .Select(name => $"ConnectionStrings:{name}={(name == "actors_redis" ? "r.invalid" : "Host=p.invalid")}");

        await using var settings = await TestSettings.CheckAsync([$"Actors:Clustering:Provider={provider}", .. addresses]);

        Assert.Empty(settings.Faults.Concat(settings.Warnings));
        var options = settings.Get<ClusteringOptions>();
        Assert.Equal(("Host=p.invalid", provider == "Redis" ? "r.invalid" : null), (options.Postgres, options.Redis));
    }

    [Theory]
    [InlineData("ConnectionStrings:actors-postgres=Host=canary.invalid", "ConnectionStrings:actors_postgres=Host=other.invalid")]
    [InlineData("ConnectionStrings:actors-redis=canary.invalid", "ConnectionStrings:actors_redis=other.invalid")]
    [InlineData("Actors:Entities:Types:access-token:Ttl=1h", "Actors:Entities:Types:access_token:Ttl=2h")]
    public async Task Two_spellings_with_different_values_are_refused(string one, string other)
    {
        await using var settings = await TestSettings.CheckAsync(one, other);

        var fault = Assert.Single(settings.Faults, line => !line.Contains("has no effect", StringComparison.Ordinal));
        Assert.All([one, other], setting => Assert.Contains(setting.Split('=')[0].Replace(":Ttl", ""), fault, StringComparison.Ordinal));
        Assert.DoesNotContain("canary", fault, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_spellings_of_a_secret_with_different_values_stop_the_start()
    {
        await using var settings = await TestSettings.CheckAsync(
            "Actors:Sagas:Secrets:api-key=canary", "Actors:Sagas:Secrets:api_key=other");

        Assert.Contains("Secrets:api_key", Assert.Single(settings.Faults), StringComparison.Ordinal);
        Assert.DoesNotContain("canary", settings.Faults[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ConnectionStrings__actors_postgres", Postgres)]
    [InlineData("ConnectionStrings__actors_postgres", Postgres, "ConnectionStrings:actors-postgres=nonsense")]
    [InlineData("ConnectionStrings__actors_postgres", "ConnectionStrings:actors.postgres=Host=p.invalid")]
    [InlineData("Actors__Entities__Types__gift_card__Ttl", "Actors:Entities:Types:gift-card:Ttl=later")]
    [InlineData("Actors__Entities__Types__gift_card__Ttl", "Actors:Entities:Types:gift-card:Tll=1h")]
    public async Task A_message_names_the_variable_that_a_shell_accepts(string variable, params string[] given)
    {
        await using var settings = await TestSettings.CheckAsync(given);

        var messages = settings.Faults.Concat(settings.Warnings).ToList();
        Assert.Contains(messages, message => message.Contains(variable, StringComparison.Ordinal));
        Assert.DoesNotContain(messages, WithHyphen().IsMatch);
    }

    [Theory]
    [InlineData("api_key", "api_key")]
    [InlineData("api_key api-key", "api-key")]
    public void A_definition_finds_its_secret_under_the_name_that_a_shell_accepts(string names, string found)
        => Assert.Equal(found, ReadSecret(names.Split(' ')));

    [Fact]
    public void A_missing_secret_is_named_as_a_shell_accepts_it()
        => Assert.Contains("Actors__Sagas__Secrets__api_key ", Assert.Throws<DefinitionException>(() => ReadSecret([])).Message);

    /// <summary>Each secret has its name as its value.</summary>
    private static string ReadSecret(string[] names)
    {
        var placeholder = new Placeholder(new DefinitionPart(default, ""), "secrets.api-key", PlaceholderUse.Header, new(null!, []));
        var saga = new SagaContext("one", "{}", ImmutableDictionary<string, string>.Empty, Error: null);
        return placeholder.ReadText(new SagaValues(saga, names.ToDictionary(name => name)));
    }

    [GeneratedRegex(@"\b(Actors|ConnectionStrings)__\w+-\w")]
    private static partial Regex WithHyphen();
}
