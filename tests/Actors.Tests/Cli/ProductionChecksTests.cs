using System.Text.Json.Nodes;
using Actors.Cli.Store;

namespace Actors.Tests.Cli;

/// <summary>What <c>doctor</c> says about a setup that is not ready for production.</summary>
public sealed class ProductionChecksTests
{
    private const string Ready = "'hasExpectedId':true,'hasSecretKeys':true";
    private const string Bare = "'hasExpectedId':false,'hasSecretKeys':false";
    private const string Earlier = "'hasExpectedId':null,'hasSecretKeys':null";
    private const string Member = "{'id':'a1','role':'member','healthy':true,'lacksStandby':false}";

    [Fact]
    public void A_cluster_that_meets_every_item_has_no_finding() => Assert.Empty(Warnings(Store([Ready, Ready])));

    [Fact]
    public void A_silo_whose_setup_has_not_arrived_causes_no_finding() => Assert.Empty(Warnings(Store([Ready, Earlier])));

    [Theory]
    [InlineData("sqlite", false, 1, "single node.*Actors:Clustering:Provider.*actors store import")]
    [InlineData("postgres", false, 1, "single node.*Actors:Clustering:Provider.*their database.$")]
    [InlineData("postgres", false, 2, "no membership table")]
    [InlineData("postgres", true, 1, "only one active silo.*at least three")]
    public void Silos_without_a_failover_are_a_warning(string storage, bool hasTable, int silos, string pattern)
        => Assert.Matches(pattern, Assert.Single(Warnings(Store([.. Enumerable.Repeat(Ready, silos)], storage, hasTable))));

    [Fact]
    public void A_store_in_memory_needs_no_id_and_no_keys()
        => Assert.StartsWith("The store is in memory.", Assert.Single(Warnings(Store([Bare], "memory", hasTable: false))));

    [Fact]
    public void A_custom_driver_needs_keys_but_no_id()
        => Assert.StartsWith("No key for secrets", Assert.Single(Warnings(Store([Bare, Bare], "custom"))));

    [Fact]
    public void What_all_silos_lack_names_no_silo() => Assert.Collection(
        Warnings(Store([Bare, Bare])),
        warning => Assert.Matches(@"not set\. .*Actors:Storage:ExpectedId", warning),
        warning => Assert.Matches(@"is set\. .*is refused.*actors init.*Actors:Storage:SecretKeys:0", warning));

    [Theory]
    [InlineData(Ready, " on the silo S0 ('h0'). ")]
    [InlineData(Bare, " on the silos S0 ('h0'), S1 ('h1'). ")]
    public void What_some_silos_lack_names_them(string second, string names)
        => Assert.Equal(2, Warnings(Store([Bare, second, Earlier])).Count(warning => warning.Contains(names, StringComparison.Ordinal)));

    [Fact]
    public void A_silo_without_keys_is_to_get_those_of_the_others()
        => Assert.EndsWith("to the keys of the other silos.", Warnings(Store([Bare, Ready]))[^1]);

    [Theory]
    [InlineData("{'id':'s','role':'spare'},{'id':'d','role':'drained'},{'id':'a1','role':'member'}", "to a1.")]
    [InlineData("{'id':'','role':'member'}", "'actors store show'.")]
    public void The_advised_id_is_that_of_a_member(string databases, string advice)
        => Assert.EndsWith(advice, Warnings(Store([Bare, Bare], databases: databases))[0]);

    [Theory]
    [InlineData("member", "true", 1)]
    [InlineData("drained", "true", 1)]
    [InlineData("member", "null", 0)]
    [InlineData("spare", "true", 0)]
    [InlineData("removed", "true", 0)]
    public void A_database_of_the_store_without_a_standby_is_a_warning(string role, string lacks, int count)
    {
        var warnings = Warnings(Store([Ready, Ready], databases: $"{Member},{{'id':'b2','role':'{role}','lacksStandby':{lacks}}}"));

        Assert.Equal(count, warnings.Count);
        Assert.All(warnings, warning => Assert.Matches("'b2'.*synchronous_standby_names.*Aurora, Neon, RDS Multi-AZ", warning));
    }

    [Theory]
    [InlineData("sqlite", "warning")]
    [InlineData("postgres", "warning")]
    [InlineData("memory", "ok")]
    [InlineData("custom", "ok")]
    public void A_missing_backup_is_a_warning_if_the_store_can_record_one(string storage, string result)
        => Assert.Equal(result, BackupResult(Store([Ready], storage)));

    private static List<string> Warnings(JsonNode store)
    {
        var findings = ProductionChecks.Examine(store).ToList();
        Assert.All(findings, finding => Assert.Equal("warning", finding.Result));
        return findings.ConvertAll(finding => $"{finding.Text} {finding.Advice}");
    }

    private static string BackupResult(JsonNode store)
        => Assert.Single(StoreHealth.Examine(store), finding => finding.Text == "No backup is recorded.").Result;

    private static JsonNode Store(string[] silos, string storage = "postgres", bool hasTable = true, string databases = Member)
    {
        var described = string.Join(',', silos.Select((settings, i) => $"{{'address':'S{i}','host':'h{i}',{settings}}}"));
        var setup = $"{{'storage':'{storage}','hasMembershipTable':{JsonValue.Create(hasTable)},'silos':[{described}]}}";
        return Parse($"{{'holdSeconds':0,'epoch':0,'databases':[{databases}],'setup':{setup}}}");
    }

    private static JsonNode Parse(string json) => JsonNode.Parse(json.Replace('\'', '"'))!;
}
