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
        Host.Answer(("/open", 200, ""), ("/restored", 422, "{'code':'restored'}"), ("/declined", 422, "{'code':'declined'}"));
        await StartAsync("expired", Pivot("pay"), "http-303");
        await Node.Host.AdvanceAsync(TimeSpan.FromDays(90));
        await Node.OkAsync("POST sagas/expired/1/actions/retry");
        await HasAsync("expired", "doubt-expired");

        await StartAsync("unsure", Pivot("pay"), "http-303");
        await StartAsync("restored", $"{First},{Retriable("restored", "'attempts':1")}", "restored");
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
