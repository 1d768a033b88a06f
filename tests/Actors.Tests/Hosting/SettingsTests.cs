using Actors.Hosting;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Hosting;

/// <summary>What is wrong with the settings is told, all of it, and what does nothing too.</summary>
public sealed class SettingsTests
{
    [Fact]
    public async Task Everything_that_cannot_be_read_or_is_out_of_range_is_told_at_once()
    {
        var refused = await Assert.ThrowsAnyAsync<Exception>(() => ActorsTestHost.StartAsync(silo: silo =>
        {
            silo.Configuration["Actors:Http:RequestsMax"] = "abc";
            silo.Configuration["Actors:Http:DrainSeconds"] = "-3";
            silo.Configuration["Actors:Http:AllowUnauthenticated"] = "perhaps";
            silo.Configuration["Actors:Locks:IdleRetention"] = "soon";
            silo.Configuration["Actors:Entities:Types:document:Ttl"] = "later";
        }));
        IReadOnlyList<Exception> all = refused is AggregateException many ? many.Flatten().InnerExceptions : [refused];
        Assert.Equal(
            [
                "Actors:Entities:Types:document:Ttl is 'later'. Use a duration such as 500ms, 30s, 1m30s, 24h or 7d.",
                "Actors:Http:AllowUnauthenticated is 'perhaps'. Use true or false.",
                "Actors:Http:DrainSeconds is '-3'. Use a value from 0 to 60.",
                "Actors:Http:RequestsMax is 'abc'. Use a number.",
                "Actors:Locks:IdleRetention is 'soon'. Use a duration such as 500ms, 30s, 1m30s, 24h or 7d.",
            ],
            all.Cast<OptionsValidationException>().SelectMany(one => one.Failures).Select(line => line.Split(" The environment")[0]).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Settings_are_read_into_their_options()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: silo =>
        {
            silo.Configuration["Actors:Http:DrainSeconds"] = "0.5";
            silo.Configuration["actors:http:waitsmax"] = "77";
            silo.Configuration["Actors:Entities:Types:document:Ttl"] = "00:10:00";
        });
        var http = host.Services.GetRequiredService<IOptions<ActorsHttpOptions>>().Value;
        Assert.Equal((0.5, 77, 2500), (http.DrainSeconds, http.WaitsMax, http.RequestsMax));
        Assert.Equal(TimeSpan.FromMinutes(10), host.Services.GetRequiredService<IOptions<Actors.Entities.EntityOptions>>().Value.Types["document"].Ttl);
    }

    [Fact]
    public async Task An_unknown_setting_is_refused_with_the_nearest_that_there_is()
    {
        var refused = await Assert.ThrowsAnyAsync<OptionsValidationException>(() => ActorsTestHost.StartAsync(silo: silo =>
        {
            silo.Configuration["Actors:Http"] = "";
            silo.Configuration["Actors:Http:Url"] = "http://127.0.0.1:7401";
            silo.Configuration["Actors:Lock:WaitersMax"] = "7";
            silo.Configuration["Actors:Locks:RevokeGrace"] = "00:00:07";
            silo.Configuration["Actors:Entities:Types:document:Ttl"] = "00:10:00";
        }));
        Assert.Equal(
            [
                "Unknown setting Actors:Http:Url. Did you mean Actors:Http:Urls (Actors__Http__Urls)?",
                "Unknown setting Actors:Lock:WaitersMax. Did you mean Actors:Locks:WaitersMax (Actors__Locks__WaitersMax)?",
            ],
            refused.Failures.Order(StringComparer.Ordinal));
    }
}
