using Actors.Security;
using Actors.Tests.Support;

namespace Actors.Tests.Hosting;

/// <summary>No list and no item of a list is dropped because it cannot be read.</summary>
public sealed class NestedSettingsTests
{
    private const string Secret = "canary";
    private const string Issuer = "Actors:Security:Issuers:0:Issuer=https://issuer.invalid";

    [Fact]
    public async Task A_mistyped_duration_of_an_issuer_stops_the_start()
    {
        await using var settings = await TestSettings.CheckAsync(Issuer, "Actors:Security:Issuers:0:LifetimeMax=1 huor");
        Assert.StartsWith("Actors:Security:Issuers:0:LifetimeMax is '1 huor'.", Assert.Single(settings.Faults), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Actors:Storage:SecretKeys")]
    [InlineData("Actors:Storage:Databases")]
    [InlineData("Actors:Outbound:SigningKeys")]
    [InlineData("Actors:Outbound:Allow")]
    [InlineData("Actors:Outbound:ProxyBypass")]
    [InlineData("Actors:Sagas:FinalConflictHosts")]
    [InlineData("Actors:Sagas:Secrets")]
    [InlineData("Actors:Entities:Types")]
    [InlineData("Actors:Entities:Types:document")]
    [InlineData("Actors:Security:Issuers")]
    [InlineData("Actors:Security:Issuers:1")]
    [InlineData("Actors:Security:Issuers:Audience")]
    [InlineData("Actors:Security:Issuers:0:Grants")]
    [InlineData("Actors:Security:Issuers:0:Grants:To")]
    [InlineData("Actors:Security:Issuers:0:Grants:0:Can")]
    [InlineData("Actors:Security:Certificates")]
    [InlineData("Actors:Security:Certificates:Grants:0:Can")]
    public async Task A_single_value_for_a_list_or_a_section_stops_the_start_and_is_not_shown(string key)
    {
        await using var settings = await TestSettings.CheckAsync(Issuer, $"{key}={Secret}");
        Assert.Contains(settings.Faults, fault => fault.StartsWith($"{key} is ", StringComparison.Ordinal));
        Assert.DoesNotContain(settings.Faults, fault => fault.Contains(Secret, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_issuer_with_nothing_but_misspelt_members_stops_the_start()
    {
        await using var settings = await TestSettings.CheckAsync("Actors:Security:Issuers:0:Isuer=https://issuer.invalid");
        Assert.Contains(settings.Faults, fault => fault.StartsWith("Actors:Security:Issuers:0:Issuer is ''", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_item_that_is_a_section_instead_of_a_value_stops_the_start()
    {
        await using var settings = await TestSettings.CheckAsync($"Actors:Storage:SecretKeys:0:Key={Secret}");
        Assert.StartsWith("Actors:Storage:SecretKeys:0 is ", settings.Faults[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Actors:Security:OwnerToken")]
    [InlineData("Actors:Security:Issuer:0:Issuer")]
    [InlineData("Actors:Security:Certificates:AuthorityFile")]
    [InlineData("Actors:Security:OwnerTokenFile_FILE")]
    [InlineData("Actors:Security:Tls")]
    [InlineData("Actors__Security__OwnerTokenFile")]
    [InlineData("ACTORS_SECURITY_OWNERTOKENFILE")]
    public async Task A_misspelt_setting_that_would_leave_authentication_off_stops_the_start(string key)
    {
        await using var settings = await TestSettings.CheckAsync($"{key}={Secret}");
        var fault = Assert.Single(settings.Faults);
        Assert.Contains(key, fault, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, fault, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Empty_lists_and_items_with_names_or_gaps_are_read()
    {
        await using var settings = await TestSettings.CheckAsync(
            "Actors:Storage:SecretKeys=",
            "Actors:Security:Issuers:main:Issuer=https://issuer.invalid",
            "Actors:Security:Issuers:main:Grants:3:To=reports",
            "Actors:Security:Issuers:main:Grants:3:Can:10=locks:see:b",
            "Actors:Security:Issuers:main:Grants:3:Can:2=locks:see:a");
        Assert.Empty(settings.Faults.Concat(settings.Warnings));
        Assert.Equal(["locks:see:a", "locks:see:b"], settings.Get<SecurityOptions>().Issuers.Single().Grants.Single().Can);
    }

    [Fact]
    [SecondTier]
    public async Task A_file_for_a_whole_list_ends_the_process_with_code_2()
    {
        var file = Path.Combine(Repository.Root, "global.json");
        await using var silo = NodeProcess.Silo(new Dictionary<string, string> { ["Actors__Storage__SecretKeys_FILE"] = file });
        silo.Launch();
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        deadline.CancelAfter(TimeSpan.FromSeconds(60));
        Assert.Equal(2, await silo.EndAsync(deadline.Token));
        Assert.Contains("Actors__Storage__SecretKeys__0_FILE", silo.Output, StringComparison.Ordinal);
    }
}
