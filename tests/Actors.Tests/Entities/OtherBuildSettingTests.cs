using Actors.Testing;
using Actors.Tests.Sagas;

namespace Actors.Tests.Entities;

/// <summary>All silos of a deployment have the same settings, also those of an earlier build.</summary>
public sealed class OtherBuildSettingTests
{
    [Fact]
    public async Task A_setting_of_an_entity_type_that_the_silo_lacks_is_logged_and_stops_no_start()
    {
        using var log = new WarningLog();

        await using var host = await ActorsTestHost.StartAsync(silo: silo =>
        {
            log.AddTo(silo);
            silo.Configuration["Actors:Entities:Types:cart:Ttl"] = "1d";
            silo.Configuration["Actors:Entities:Types:access_token:Ttl"] = "1d";
        });

        Assert.Single(log.With("Actors:Entities:Types:"));
    }
}
