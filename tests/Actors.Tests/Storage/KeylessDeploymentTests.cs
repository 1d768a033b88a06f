using Actors.Storage;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Storage;

/// <summary>A deployment without a key meets a secret that none of its registered types has.</summary>
public sealed class KeylessDeploymentTests
{
    private const string Call = "'name':'pay','class':'pivot','do':{'url':'http://127.0.0.1/pay'";

    [Theory]
    [InlineData("Production", true)]
    [InlineData("Development", false)]
    public void The_environment_decides(string environment, bool requiresKey)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = environment });
        builder.UseOrleans(silo => silo.UseLocalhostClustering().AddActors());
        using var host = builder.Build();

        Assert.Equal(requiresKey, host.Services.GetRequiredService<IOptions<RecordStoreOptions>>().Value.IsProduction);
    }

    [Fact]
    public async Task A_definition_with_a_secret_is_refused_when_it_is_put()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: silo =>
        {
            silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            silo.Services.PostConfigure<RecordStoreOptions>(store => store.IsProduction = true);
        });
        string[] documents =
        [
            "{'input':{'card':'secret?'},'steps':[{" + Call + "}}]}",
            "{'input':{},'steps':[{" + Call + ",'secretResults':['card']}}]}",
            "{'input':{},'steps':[{'name':'code','signal':{'pin':'secret'},'timeoutSeconds':60}]}",
        ];

        foreach (var document in documents)
        {
            var refusal = await Assert.ThrowsAsync<ActorsException>(() => DefineAsync(document));
            Assert.Contains("Actors:Storage:SecretKeys", refusal.Message, StringComparison.Ordinal);
        }

        await DefineAsync("{'input':{},'steps':[{" + Call + "}}]}");

        Task DefineAsync(string document) => host.Client.Sagas.DefineAsync("keyless", 1, document.Replace('\'', '"'), Cancel);
    }
}
