using Actors.Sagas;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Sagas;

/// <summary>A definition whose keys would not protect its calls is refused. One that is already stored keeps running.</summary>
public sealed class UnsafeKeyTests
{
    private const string Document = "{'input':{},'steps':[{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay'}}]}";

    private static readonly string Secret = new('s', 32);

    [Fact]
    public async Task With_KeySecret_a_short_retention_is_refused_for_a_new_version_and_shown_for_a_stored_one()
    {
        await using var node = new GuardedSagaNode();
        await node.InitializeAsync(_ => { }, _ => { });
        await node.OkAsync("PUT saga-definitions/short-lived/versions/1", Document);
        node.Host.Services.GetRequiredService<IOptions<SagaOptions>>().Value.KeySecret = Secret;

        var repeated = await node.OkAsync("PUT saga-definitions/short-lived/versions/1", Document);
        var refusal = await Assert.ThrowsAsync<ActorsException>(() => DefineAsync(node.Host, ""));

        Assert.Contains("KeySecret", $"{Assert.Single(repeated["warnings"]!.AsArray())}", StringComparison.Ordinal);
        Assert.Contains("100 days", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_KeySecret_a_class_with_a_short_retention_stops_the_start()
    {
        var refusal = await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            await using var host = await ActorsTestHost.StartAsync(
                actors => actors.AddSaga<ScriptedHost.Unread>(), silo: silo => silo.Configuration["Actors:Sagas:KeySecret"] = Secret);
        });

        Assert.Contains("100 days", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_header_without_a_lifetime_is_refused()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: silo => silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1");

        var refusal = await Assert.ThrowsAsync<ActorsException>(() => DefineAsync(host, ",'keyHeader':'PayPal-Request-Id'"));

        Assert.Contains("keyLifetimeSeconds", refusal.Message, StringComparison.Ordinal);
    }

    private static Task DefineAsync(ActorsTestHost host, string members)
    {
        var document = Document.Replace("SERVICE/pay'", $"http://127.0.0.1/pay'{members}", StringComparison.Ordinal);
        return host.Client.Sagas.DefineAsync("refused", 1, document.Replace('\'', '"'), Cancel);
    }
}
