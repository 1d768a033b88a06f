using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Subscriptions;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>A node with tokens whose service leaves every call in doubt, unless a test says otherwise.</summary>
public sealed class DoubtNode : IAsyncLifetime
{
    internal const string Setting = "canary/key+4711";
    internal const string Once = "'timeoutSeconds':60,'retry':{'attempts':1},'undoRetry':{'attempts':1}";

    internal GuardedSagaNode Node { get; } = new();

    internal string Service => $"http://{Node.Service.Address.Authority}";

    public ValueTask InitializeAsync() => Node.InitializeAsync(actors => actors.AddSaga<Bill>(), silo =>
    {
        silo.Configuration["Actors:Sagas:Secrets:key"] = Setting;
        silo.Services.AddSubscriber<Biller>("biller", options => options.On("entity/counter").FromOldest());
    });

    public ValueTask DisposeAsync() => Node.DisposeAsync();

    /// <summary>Answers each path with a status, and all others with 303, which leaves a doubt at once.</summary>
    internal void Answer(params (string Path, int Status, string Body)[] answers) => Node.Service.Answer = (request, http) =>
    {
        var (_, status, body) = answers.FirstOrDefault(answer => answer.Path == request.Path, (Path: "", Status: 303, Body: ""));
        return ServiceSaga.ReplyAsync(http, status, body);
    };

    internal Task BillAsync(string id, string path)
        => Node.OkAsync($"PUT sagas/bill/{id}", $"{{'input':{{'address':'SERVICE{path}','invoice':'i-7','card':'{ServiceSaga.Card}'}}}}");

    internal async Task<JsonNode> UntilAsync(string saga, Func<JsonNode, bool> holds)
    {
        JsonNode? found = null;
        await Eventually.HoldsAsync(async () =>
        {
            (var status, found) = await Node.SendAsync($"GET sagas/{saga}");
            return status == 200 && holds(found!);
        });
        return found!;
    }

    internal Task<JsonNode> StuckAsync(string saga) => UntilAsync(saga, found => $"{found["status"]}" == "stuck");

    public sealed record BillInput(string Address, string Invoice, [Secret] string Card);

    [Saga("bill")]
    public sealed class Bill : SagaDefinition<BillInput>
    {
        /// <summary>The addresses for which the lambda throws.</summary>
        internal static ConcurrentDictionary<string, bool> Broken { get; } = [];

        protected override void Build(SagaBuilder<BillInput> saga) => saga.Pivot("pay", step => step
            .Do(x => HttpCommand.Post(AddressOf(x.Input)))
            .Timeout(TimeSpan.FromMinutes(1))
            .Retry(new SagaRetry { Attempts = 3, Delay = TimeSpan.FromMilliseconds(1) }));

        private static string AddressOf(BillInput input) => Broken.ContainsKey(input.Address)
            ? throw new InvalidOperationException($"This build cannot charge {input.Card}.")
            : input.Address.Replace("CARD", input.Card, StringComparison.Ordinal);
    }

    public sealed class Biller(ActorsClient actors) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
            => actors.Sagas.StartAsync("by-subscriber", context.Event.Key, "{}", null, cancellationToken);
    }
}
