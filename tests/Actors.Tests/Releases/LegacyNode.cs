using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Storage;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Shop;

namespace Actors.Tests.Releases;

/// <summary>A node with the shop, into which tests put rows as 0.1.0 wrote them.</summary>
public sealed class LegacyNode : IAsyncLifetime
{
    internal ActorsTestHost Host { get; private set; } = null!;

    internal RecordStore Store => Host.Services.GetRequiredService<RecordStore>();

    public async ValueTask InitializeAsync() => Host = await ActorsTestHost.StartAsync(
        actors => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly).AddEntity<Parcel>(),
        silo => silo
            .Configure<EntityOptions>(options => options.RequestRetention = TimeSpan.FromHours(1))
            .ConfigureLogging(logging => logging.AddFakeLogging()));

    public ValueTask DisposeAsync() => Host.DisposeAsync();

    internal static Guid Hash(string text) => new(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16), bigEndian: true);

    internal static NewReceipt Receipt(string requestId, string request = "", string reply = "{}")
        => new(requestId, Hash(request), new JsonObject { ["body"] = reply, ["version"] = 1 }.ToJsonString(), TimeSpan.FromDays(1));

    internal Task PutEntityAsync(string type, string id, string state, params NewReceipt[] receipts)
        => PutAsync($"entity/{type}", id, $$"""{"state":{{state}},"tags":[]}""", receipts);

    /// <summary>Writes a row with version 7. A saga is due at once.</summary>
    internal async Task PutAsync(string kind, string key, string state, params NewReceipt[] receipts)
    {
        var write = new RecordWrite
        {
            Key = RecordKey.Create(kind, key),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            VersionStep = 7,
            State = state,
            Status = "present",
            Due = kind.StartsWith("saga/", StringComparison.Ordinal) ? DueChange.In(TimeSpan.Zero) : DueChange.Never,
            Receipts = [.. receipts],
        };
        Assert.Equal(WriteResult.Committed, await Store.CommitAsync(write));
    }

    /// <summary>Sends a request, checks the status of its response, and returns the body.</summary>
    internal async Task<JsonNode> SendAsync(int status, string method, string path, object? body = null, string? requestId = null)
    {
        using var response = await Host.Http.RequestAsync(new HttpMethod(method), $"/v1/{path}", body, ("Idempotency-Key", requestId));
        var text = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True((int)response.StatusCode == status, $"{method} {path}: {(int)response.StatusCode} {text}");
        return text.Length == 0 ? new JsonObject() : JsonNode.Parse(text)!;
    }

    internal Task<JsonNode> GetAsync(string path) => SendAsync(200, "GET", path);
}

/// <summary>An entity whose command and enum values 0.1.0 spelled differently. It replies with the stage that it had.</summary>
[Entity("legacy-parcel")]
public sealed class Parcel : Entity<ParcelState>, IHandle<SendSMS, ParcelState>
{
    public HandlerResult<ParcelState> Handle(SendSMS command) => Update(new ParcelState { Stage = command.Stage }, State);
}

public sealed record SendSMS(ParcelStage Stage, [Secret] string Phone) : ICommand<Parcel, ParcelState>;

public sealed record ParcelState
{
    public ParcelStage Stage { get; init; }
}

public enum ParcelStage
{
    Unknown,
    InTransit,
    AtDoor,
}
