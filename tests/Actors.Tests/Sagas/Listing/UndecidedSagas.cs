using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>A node with one saga of each kind that an action on many sagas must leave alone, and with one that it may retry.</summary>
public sealed class UndecidedSagas : IAsyncLifetime
{
    private const string First = "{'name':'open','class':'pivot','do':{'url':'SERVICE/open'}}";

    internal DoubtNode Host { get; } = new();

    internal GuardedSagaNode Node => Host.Node;

    public async ValueTask InitializeAsync()
    {
        await Host.InitializeAsync();
        Host.Answer(("/open", 200, ""), ("/closed", 422, "{'code':'closed'}"), ("/declined", 422, "{'code':'declined'}"));
        await StartAsync("expired", Pivot("pay"), "http-303");
        await Node.Host.AdvanceAsync(TimeSpan.FromDays(90));
        await Node.OkAsync("POST sagas/expired/1/actions/retry");
        await HasAsync("expired", "doubt-expired");

        await StartAsync("unsure", Pivot("pay"), "http-303");
        await StartAsync("restored", $"{First},{Retriable("closed", "'attempts':1")}", "closed");
        await MarkRestoredAsync();
        const string Days = "'attempts':4,'delaySeconds':86400,'delayMaxSeconds':86400,'retriedCodes':['declined']";
        await StartAsync("invoice", $"{First},{Retriable("declined", Days)}", "declined");
    }

    public ValueTask DisposeAsync() => Host.DisposeAsync();

    internal async Task<long> VersionAsync(string definition) => (long)(await Node.OkAsync($"GET sagas/{definition}/1"))["version"]!;

    internal Task HasAsync(string definition, string code) => Host.UntilAsync($"{definition}/1", saga =>
    {
        var isAtRest = $"{saga["status"]}" == "stuck" || saga["nextAttemptAt"] is not null;
        return isAtRest && $"{saga["error"]?["code"]}" == code;
    });

    /// <summary>Waits until the saga "restored" is stuck, and gives it the error of a restore. A real one would change all sagas.</summary>
    internal async Task MarkRestoredAsync()
    {
        await HasAsync("restored", "closed");
        var (key, services) = (RecordKey.Create(SagaKeys.Kind("restored"), "1"), Node.Host.Services);
        var time = services.GetRequiredService<TimeProvider>();
        var cell = new RecordCell<SagaState>(key, services.GetRequiredService<StoreRecords>(), SagaState.Type, time, deactivate: _ => { });
        await cell.LoadAsync(CancellationToken.None);
        var error = new SagaError("pay", SagaErrorCodes.Restored, "The store was restored.");
        await cell.ExecuteAsync((image, _) => Decide.Write(image.State! with { LastError = error }, true));
        await HasAsync("restored", SagaErrorCodes.Restored);
    }

    private static string Pivot(string path)
        => $"{{'name':'pay','class':'pivot','do':{{'url':'SERVICE/{path}'}},'retry':{{'attempts':1}}}}";

    private static string Retriable(string path, string retry)
        => $"{{'name':'pay','class':'retriable','do':{{'url':'SERVICE/{path}'}},'retry':{{{retry}}}}}";

    private async Task StartAsync(string definition, string steps, string code)
    {
        await Node.StartAsync(definition, steps);
        await HasAsync(definition, code);
    }
}
