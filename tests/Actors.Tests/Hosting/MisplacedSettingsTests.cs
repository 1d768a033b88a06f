namespace Actors.Tests.Hosting;

/// <summary>A setting in the wrong place neither leaves a server unprotected nor shows a secret.</summary>
public sealed class MisplacedSettingsTests
{
    private const string Key = "Y2FuYXJ5Y2FuYXJ5Y2FuYXJ5Y2FuYXJ5Y2FuYXJ5MTI=";
    private const string TokenName = "Actors__Security__OwnerTokenFile";
    private const string KeyName = "Actors__Storage__SecretKeys__0";
    private const string Issuer = "Actors:Security:Issuers:0:Issuer=https://issuer.invalid";

    [Theory]
    [InlineData("--verbose --Actors:Security:OwnerTokenFile=canary", "Actors:Security:OwnerTokenFile")]
    [InlineData("--Actors:Security:OwnerTokenFile", "Actors:Security:OwnerTokenFile")]
    [InlineData("-Actors:Security:OwnerTokenFile canary", "Actors:Security:OwnerTokenFile")]
    [InlineData("actors:security:ownertokenfile canary", "actors:security:ownertokenfile")]
    [InlineData("\u2013Actors:Security:OwnerTokenFile=canary", "Actors:Security:OwnerTokenFile")]
    [InlineData("--verbose --Actors:Storage:SecretKeys:0 canary", "Actors:Storage:SecretKeys:0")]
    [InlineData("\t--Actors:Security:OwnerTokenFile=canary", "Actors:Security:OwnerTokenFile")]
    [InlineData("--verbose --Actors:ClusterId=one", "Actors:ClusterId")]
    [InlineData("Actors:ClusterId one", "Actors:ClusterId")]
    public async Task A_dropped_argument_stops_the_start(string line, string name)
    {
        await using var settings = await TestSettings.CheckArgumentsAsync(line);
        var fault = Assert.Single(settings.Faults);
        Assert.StartsWith($"The argument {name} has no effect.", fault, StringComparison.Ordinal);
        Assert.DoesNotContain("canary", fault, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_misspelt_argument_for_a_key_stops_the_start()
    {
        await using var settings = await TestSettings.CheckArgumentsAsync($"--Actors:Storage:SecretKey={Key}");
        Assert.Contains(KeyName, Assert.Single(settings.Faults), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--Actors:Locks:WaiterMax=5", "Did you mean Actors:Locks:WaitersMax (Actors__Locks__WaitersMax)?")]
    [InlineData("--Actors:Defaults=0.6", "Remove it, or correct its name.")]
    public async Task An_unknown_argument_is_refused_with_a_hint_only_if_a_setting_is_near(string line, string advice)
    {
        await using var settings = await TestSettings.CheckArgumentsAsync(line);
        Assert.EndsWith(advice, Assert.Single(settings.Faults), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("import actors.csv actors actors:list --verbose --Security:Mode=strict --last")]
    [InlineData("--Actors:ClusterId one --Actors:ClusterId=two /Actors:ServiceId three Actors:Data=four")]
    [InlineData("--Jwt:SecretKey=a --Security:OwnerToken=b --ActorPortal:Jwt:SecretKey=c --Storage:SecretKey=d")]
    [InlineData("--Actors:Sagas:Secrets:StripeSecretKey=abcdefghijkl --Actors:Entities:Types:access-token:Ttl=1h")]
    [InlineData($"--{Issuer} --Mine:OwnerTokenFile=a --Actors:Storage:SecretKeys:0={Key} --Mine:Storage:SecretKeys:0=b")]
    public async Task Valid_arguments_and_those_of_the_application_get_no_alarm(string line)
    {
        await using var settings = await TestSettings.CheckArgumentsAsync(line);
        Assert.Empty(settings.Faults.Concat(settings.Warnings));
    }

    [Theory]
    [InlineData("Actor:Security:OwnerTokenFile", TokenName)]
    [InlineData("Actors:OwnerTokenFile", TokenName)]
    [InlineData("Actors:Securty:OwnerTokenFile", TokenName)]
    [InlineData("Actors_Storage_SecretKeys_0", KeyName)]
    [InlineData("Actors:Storage:SecretKey", KeyName)]
    [InlineData("Actors:Storage:SecretKeys_0", KeyName)]
    [InlineData("Actors:Storage:SecretKey:0_FILE", KeyName)]
    [InlineData("Actors:Security:SecretKeys:0", KeyName)]
    public async Task A_misplaced_token_or_key_stops_the_start(string name, string right)
    {
        await using var settings = await TestSettings.CheckAsync($"{name}={Key}");
        var fault = Assert.Single(settings.Faults);
        Assert.Contains(name, fault, StringComparison.Ordinal);
        Assert.Contains(right, fault, StringComparison.Ordinal);
        Assert.DoesNotContain(Key, fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Actors:Storage:SecretKey", KeyName)]
    [InlineData("Actors_Outbound_Allow_0", "Actors__Outbound__Allow__0")]
    public async Task The_hint_for_a_list_is_its_first_item(string name, string right)
    {
        await using var settings = await TestSettings.CheckAsync($"Actors:Storage:SecretKeys:0={Key}", $"{name}=a");
        Assert.EndsWith($"({right})?", Assert.Single(settings.Faults), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Actors:Security:OwnerTokenFile=0123456789abcdef0123456789canary")]
    [InlineData("Actors:Security:OwnerTokenFile=/canary/0123456789abcdef0123456789abcdef012=")]
    [InlineData("Actors:Storage:Provider=postgres://u:canary@db/app")]
    [InlineData("Actors:Storage:Provider=Host=db;Password='a;canary'")]
    [InlineData("Actors:Storage:StartTimeout=u:canary@db:5432")]
    [InlineData("Actors:Security:Issuers:0:Issuer=http://u:canary@issuer.invalid")]
    public async Task A_secret_in_the_wrong_setting_is_not_shown(string setting)
    {
        await using var settings = await TestSettings.CheckAsync(setting);
        Assert.DoesNotContain("canary", Assert.Single(settings.Faults), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("owner.token")]
    [InlineData("/none/secrets/the-token-of-the-owner-of-actors")]
    public async Task The_path_of_a_missing_file_is_shown(string path)
    {
        await using var settings = await TestSettings.CheckAsync($"Actors:Security:OwnerTokenFile={path}");
        Assert.Contains($"is '{path}'", Assert.Single(settings.Faults), StringComparison.Ordinal);
    }
}
