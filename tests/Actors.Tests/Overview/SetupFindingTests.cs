using Actors.Cluster;
using Actors.Overview;
using static Actors.Tests.Overview.Judged;

namespace Actors.Tests.Overview;

/// <summary>What the server says about a setup that is not ready for production. A silo has all settings, none, or has not told.</summary>
public sealed class SetupFindingTests
{
    [Fact]
    public void A_cluster_that_meets_every_item_has_no_finding() => Assert.Empty(Warnings(With([true, true])));

    [Fact]
    public void A_silo_whose_setup_has_not_arrived_causes_no_finding() => Assert.Empty(Warnings(With([true, null])));

    [Theory]
    [InlineData("sqlite", false, 1, "single node.*Actors:Clustering:Provider.*actors store import")]
    [InlineData("postgres", false, 1, "single node.*Actors:Clustering:Provider.*their database.$")]
    [InlineData("postgres", false, 2, "no membership table")]
    [InlineData("postgres", true, 1, "only one active silo.*at least three")]
    public void Silos_without_a_failover_are_a_warning(string storage, bool hasTable, int silos, string pattern)
        => Assert.Matches(pattern, Assert.Single(Warnings(With([.. Enumerable.Repeat<bool?>(true, silos)], storage, hasTable))));

    [Fact]
    public void A_store_in_memory_needs_no_id_and_no_keys()
        => Assert.StartsWith("The store is in memory.", Assert.Single(Warnings(With([false], "memory", hasTable: false))));

    [Fact]
    public void A_custom_driver_needs_keys_but_no_id()
        => Assert.StartsWith("No key for secrets", Assert.Single(Warnings(With([false, false], "custom"))));

    [Fact]
    public void What_all_silos_lack_names_no_silo() => Assert.Collection(
        Warnings(With([false, false])),
        warning => Assert.Matches(@"not set\. .*Actors:Storage:ExpectedId", warning),
        warning => Assert.Matches(@"is set\. .*is refused.*actors init.*Actors:Storage:SecretKeys:0", warning));

    [Theory]
    [InlineData(true, " on the silo S0 ('h0'). ")]
    [InlineData(false, " on the silos S0 ('h0'), S1 ('h1'). ")]
    public void What_some_silos_lack_names_them(bool second, string names)
        => Assert.Equal(2, Warnings(With([false, second, null])).Count(warning => warning.Contains(names, StringComparison.Ordinal)));

    [Fact]
    public void A_silo_without_keys_is_to_get_those_of_the_others()
        => Assert.EndsWith("to the keys of the other silos.", Warnings(With([false, true]))[^1]);

    [Theory]
    [InlineData("a1", "to a1.")]
    [InlineData("", "'actors store show'.")]
    public void The_advised_id_is_that_of_a_member(string member, string advice)
    {
        var store = With([false, false]) with { Databases = [Database("s", "spare"), Database("d", "drained"), Database(member)] };

        Assert.EndsWith(advice, Warnings(store)[0]);
    }

    [Theory]
    [InlineData("member", true, 1)]
    [InlineData("drained", true, 1)]
    [InlineData("member", null, 0)]
    [InlineData("spare", true, 0)]
    [InlineData("removed", true, 0)]
    public void A_database_of_the_store_without_a_standby_is_a_warning(string role, bool? lacks, int count)
    {
        var second = Database("b2", role) with { Usage = Usage with { LacksStandby = lacks } };

        var warnings = Warnings(With([true, true]) with { Databases = [Database(), second] });

        Assert.Equal(count, warnings.Count);
        Assert.All(warnings, warning => Assert.Matches(" b2 .*synchronous_standby_names.*Aurora, Neon, RDS Multi-AZ", warning));
    }

    [Theory]
    [InlineData("sqlite", true)]
    [InlineData("postgres", true)]
    [InlineData("memory", false)]
    [InlineData("custom", false)]
    public void A_missing_backup_is_a_warning_if_the_store_can_record_one(string storage, bool warns)
    {
        var findings = SetupFindings.Of(With([true], storage) with { BackupAge = null });

        Assert.Equal(warns, findings.Any(finding => finding.Code == FindingCode.SetupNoBackup));
    }

    private static List<string> Warnings(StoreDescription store)
    {
        var findings = SetupFindings.Of(store).ToList();
        Assert.All(findings, finding => Assert.Equal(FindingSeverity.Warning, finding.Severity));
        return findings.ConvertAll(finding => $"{finding.Cause}. {finding.Detail} {finding.Advice}");
    }

    private static StoreDescription With(bool?[] silos, string storage = "postgres", bool hasTable = true)
    {
        var described = silos.Select((isReady, i) => new SiloSetupDescription($"S{i}", $"h{i}", isReady, isReady));
        return Store(Database()) with { Setup = new SetupDescription(storage, hasTable, [.. described]) };
    }
}
