using Actors.GrainStorage;
using Actors.Storage;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization.Configuration;
using Orleans.Storage;

namespace Actors.Tests.GrainStorage;

/// <summary>The state of a user's grain has a secret.</summary>
public sealed class SecretStateTests
{
    private const string Number = "4242 4242";

    private static readonly GrainId Id = GrainId.Create("purse", "p-1");

    [Fact]
    public async Task It_is_encrypted_and_its_clear_row_still_opens()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.Services
            .Configure<RecordStoreOptions>(store => store.SecretKeys = [Convert.ToBase64String(new byte[32])])
            .Configure<TypeManifestOptions>(AllowTypes));
        var storage = host.Services.GetRequiredKeyedService<IGrainStorage>("actors");
        var key = GrainRecordKeys.Of(Id, "state");
        var clear = host.Services.GetRequiredService<IGrainStorageSerializer>().Serialize(new Purse { Methods = [new Card(Number)] });
        await host.Services.GetRequiredService<GrainRecords>().InsertAsync(key, clear.ToString());
        var state = new GrainState<Purse>();

        await storage.ReadStateAsync("state", Id, state);
        await storage.WriteStateAsync("state", Id, state);
        await storage.ReadStateAsync("state", Id, state);

        var row = await host.Services.GetRequiredService<IRecordDatabase>().ReadAsync([key], Cancel);
        Assert.StartsWith(SecretCipher.Prefix, row[0].Record!.State, StringComparison.Ordinal);
        Assert.Equal(new Card(Number), Assert.Single(state.State!.Methods));
    }

    private static void AllowTypes(TypeManifestOptions options)
    {
        foreach (var type in (Type[])[typeof(Purse), typeof(Method), typeof(Card)]) options.AddAllowedType(type);
    }

    public sealed class Purse
    {
        public List<Method> Methods { get; set; } = [];
    }

    public abstract record Method;

    public sealed record Card([Secret] string Number) : Method;
}
