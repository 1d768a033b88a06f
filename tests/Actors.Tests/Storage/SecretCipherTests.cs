using System.Security.Cryptography;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing.Storage;

namespace Actors.Tests.Storage;

public sealed class SecretCipherTests
{
    private const string Json = """{"card":{"$actors-secret":"4242-é"}}""";

    [Fact]
    [SagaScenario(80)]
    public async Task Secrets_are_read_with_any_of_the_keys_and_never_without_their_own()
    {
        var (old, next) = (Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)), Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));
        var (key, hash) = (RecordKey.Create("entity/payment", "a"), Guid.NewGuid());
        var write = new RecordWrite { Key = key, Action = WriteAction.Insert, ExpectedVersion = 0, State = Json };
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using var keyless = Open();
        await using var before = Open(old);
        await using var after = Open(next, old);
        await before.MigrateAsync(Cancel);
        var paid = new NewEvent("paid", Json) { Metadata = """{"context":{"user":"ada"}}""" };
        await before.CommitAsync(write with { Events = [paid], Receipts = [new NewReceipt("r", hash, Json, TimeSpan.FromDays(1))] });
        await keyless.CommitAsync(write with { Key = RecordKey.Create(key.Kind, "plain") });

        Assert.Equal(Json, (await after.ReadAsync(key, Cancel)).Record!.State);
        Assert.Equal([Json, Json], (await after.ListAsync(new RecordQuery { Kind = key.Kind }, Cancel)).Select(record => record.State));
        var read = (await after.ReadFeedAsync(FeedCursor.Start, new FeedFilter(), 1, Cancel)).Events[0].Event;
        Assert.Equal((Json, paid.Metadata), (read.Data, read.Metadata));
        var stored = (await database.ReadFeedAsync(default, new FeedFilter(), 1, Cancel)).Events[0];
        Assert.StartsWith(SecretCipher.Prefix, stored.Metadata, StringComparison.Ordinal);
        Assert.Equal(new StoredReceipt("r", hash, Json), (await after.ReadReceiptAsync(key, "r", Cancel)).Receipt);
        Assert.NotEqual(hash, (await database.ReadReceiptsAsync(key, ["r"], Cancel)).Receipt!.BodyHash);
        await Assert.ThrowsAsync<CryptographicException>(() => keyless.ReadAsync(key, Cancel));

        // Somebody copies the stored text into a record of their own.
        var copy = write with { Key = RecordKey.Create(key.Kind, "mine"), State = (await database.ReadAsync([key], Cancel))[0].Record!.State };
        await keyless.CommitAsync(copy);
        await Assert.ThrowsAsync<AuthenticationTagMismatchException>(() => after.ReadAsync(copy.Key, Cancel));

        RecordStore Open(params string[] keys) => new([new KeptDatabase(database)], new RecordStoreOptions { SecretKeys = keys }, TimeProvider.System);
    }
}
