namespace Actors.Tests.Hosting;

/// <summary>Files of variables get line ends of Windows, and Docker keeps the quotes that a shell would remove.</summary>
public sealed class StrayCharacterTests
{
    [Theory]
    [InlineData("Actors:Data=state\r", @"Actors:Data is 'state\r'", "line end")]
    [InlineData("Actors:Data=state\n", @"Actors:Data is 'state\n'", "line end")]
    [InlineData("Actors:Data=state ", "Actors:Data is 'state '", "white space")]
    [InlineData("Actors:Data=\"state\"", "Actors:Data", "quotation marks")]
    [InlineData("Actors:Data=\uFEFFstate", @"Actors:Data is '\uFEFFstate'", "invisible")]
    [InlineData("Actors:ClusterId=shop\r", @"Actors:ClusterId is 'shop\r'", "line end")]
    [InlineData("Actors:ServiceId='shop'", "Actors:ServiceId", "quotation marks")]
    [InlineData("Actors:Security:OwnerTokenFile=owner.token\r", @"is 'owner.token\r'", "line end")]
    [InlineData("Actors:Locks:WaitersMax=\"5\"", "Actors:Locks:WaitersMax", "quotation marks")]
    public async Task The_refusal_shows_and_names_the_stray_character(string setting, string shown, string cause)
    {
        await using var settings = await TestSettings.CheckAsync(setting);

        var fault = Assert.Single(settings.Faults);
        Assert.Contains(shown, fault, StringComparison.Ordinal);
        Assert.Contains(cause, fault, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_string_in_quotes_is_told_so()
    {
        await using var settings = await TestSettings.CheckAsync(
            "Actors:Storage:Provider=Postgres", "ConnectionStrings:actors_postgres=\"Host=db.invalid;Password=canary\"");

        var fault = Assert.Single(settings.Faults);
        Assert.Contains("quotation marks", fault, StringComparison.Ordinal);
        Assert.DoesNotContain("canary", fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Actors:Data=Zoë's state")]
    [InlineData("Actors:Locks:WaitersMax=5\r")]
    [InlineData("Actors:Storage:Provider=Postgres\r", "ConnectionStrings:actors_postgres=Host=db.invalid\r\n")]
    public async Task A_value_that_has_only_one_meaning_is_accepted(params string[] given)
    {
        await using var settings = await TestSettings.CheckAsync(given);

        Assert.Empty(settings.Faults);
    }

    [Fact]
    public void The_path_of_UseSqlite_has_the_same_rule()
    {
        var actors = new ActorsBuilder(new Microsoft.Extensions.DependencyInjection.ServiceCollection());

        var refusal = Assert.Throws<ArgumentException>(() => actors.UseSqlite("state/actors.db\r"));

        Assert.Contains("line end", refusal.Message, StringComparison.Ordinal);
    }
}
