using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Storage;
using Actors.Tests.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;

namespace Actors.Tests.Releases;

/// <summary>The states of users' own grains in a store of 0.1.0.</summary>
public sealed class LegacyGrainStateTests(SharedPostgres postgres)
{
    private const string Opened = "0.1.0/sqlite.opened-by-0.2.0.db.gz";
    private const string OfOrleans = """{"$id":"1","$type":"Actors.Tests.Releases.Wallet, Actors.Tests","Balance":42,"OwnerName":"a"}""";
    private const string OfWeb = """{"bal":42,"ownerName":"a"}""";
    private const string InSnakeCase = """{"bal":42,"owner_name":"a","limit":5}""";

    private static readonly JsonSerializerOptions SnakeCase = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    [Theory]
    [InlineData("0.1.0/sqlite.db.gz", OfWeb)]
    [SecondTierData("0.1.0/postgres.sql.gz", OfWeb)]
    [InlineData(Opened, OfWeb)]
    [InlineData(Opened, OfOrleans)]
    public Task A_state_keeps_its_members(string store, string text)
        => AssertKeptAsync(store, text, silo => silo.AddActorsGrainStorage("wallets", null));

    [Fact]
    public Task A_state_is_read_with_the_options_that_wrote_it()
        => AssertKeptAsync(Opened, InSnakeCase, silo => silo.AddActorsGrainStorage("wallets", SnakeCase));

    [Theory]
    [InlineData(OfWeb)]
    [InlineData(InSnakeCase)]
    public Task A_provider_with_its_own_serializer_reads_the_states_of_both_releases(string text) => AssertKeptAsync(
        Opened,
        text,
        silo => silo.AddActorsGrainStorage("wallets").Services.AddKeyedSingleton<IGrainStorageSerializer, SnakeCaseSerializer>("wallets"));

    [Fact]
    public Task A_value_that_the_serializer_of_Orleans_would_drop_is_kept()
        => AssertKeptAsync(Opened, """{"bal":42,"ownerName":"a","limit":0}""", silo => silo.AddActorsGrainStorage("wallets"), limit: 0);

    private async Task AssertKeptAsync(string store, string text, Action<ISiloBuilder> addProvider, int limit = 5)
    {
        using var copy = await StoreCopy.OfAsync(store, postgres);
        await copy.QueryAsync($"update record set kind = 'grain/wallet/state', state = '{text}' where key = 'greeting'");
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddSingleton(copy.CreateDatabase());
        builder.UseOrleans(silo => addProvider(silo.UseLocalhostClustering().AddActors()));
        using var host = builder.Build();
        await host.Services.GetRequiredService<RecordStore>().MigrateAsync(TestContext.Current.CancellationToken);
        var storage = host.Services.GetRequiredKeyedService<IGrainStorage>("wallets");
        var grain = GrainId.Create("wallet", "greeting");
        var old = new GrainState<Wallet>();
        var rewritten = new GrainState<Wallet>();

        await storage.ReadStateAsync("state", grain, old);
        for (var write = 0; write < 2; write++) await storage.WriteStateAsync("state", grain, old);
        await storage.ReadStateAsync("state", grain, rewritten);

        Assert.Equal(new Wallet { Balance = 42, OwnerName = "a", Limit = limit }, rewritten.State);
    }

    private sealed class SnakeCaseSerializer : IGrainStorageSerializer
    {
        public BinaryData Serialize<T>(T? input) => new(JsonSerializer.Serialize(input, SnakeCase));

        public T? Deserialize<T>(BinaryData input) => JsonSerializer.Deserialize<T>(input.ToString(), SnakeCase);
    }
}

[GenerateSerializer, Alias("tests.legacy-wallet")]
public sealed record Wallet
{
    [Id(0), JsonPropertyName("bal")]
    public int Balance { get; init; }

    [Id(1)]
    public string? OwnerName { get; init; }

    [Id(2)]
    public int Limit { get; init; } = 5;
}
