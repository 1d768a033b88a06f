using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>What an operator can do with a saga that is stuck, or that must not go on.</summary>
public sealed class SagaRepairTests : IAsyncLifetime
{
    private readonly Courier _courier = new();
    private ActorsTestHost? _host;

    public async ValueTask InitializeAsync()
        => _host = await ActorsTestHost.StartAsync(actors => actors.AddSaga<Deliver>(), silo => silo.Services.AddSingleton(_courier));

    public ValueTask DisposeAsync() => _host!.DisposeAsync();

    [Fact]
    public async Task A_stuck_saga_continues_with_another_input()
    {
        await StartAsync("1", "nowhere");
        Assert.Equal("stuck unknown-address", await StatusAsync("1", "stuck"));
        Assert.Equal(400, (await ActAsync("1", "retry", """{"input":{"adress":"here"}}""")).Status);
        Assert.Equal(400, (await ActAsync("1", "cancel", """{"input":{"address":"here"}}""")).Status);
        Assert.Equal(202, (await ActAsync("1", "retry", """{"reason":"The customer has called.","input":{"address":"here"}}""")).Status);
        Assert.Equal("completed ", await StatusAsync("1", "completed"));
        Assert.Equal(["here"], _courier.Sent);

        // The saga is still the one that was started with the first input.
        Assert.Equal(200, (await StartAsync("1", "nowhere")).Status);
    }

    [Fact]
    public async Task An_operator_does_the_step_and_says_so()
    {
        await StartAsync("2", "nowhere");
        await StatusAsync("2", "stuck");
        Assert.Equal(202, (await ActAsync("2", "mark-done", """{"result":{"parcel":"P1"}}""")).Status);
        Assert.Equal("completed ", await StatusAsync("2", "completed"));
        Assert.Equal("P1", (string)(await ReadAsync("2"))["result"]!["send"]!["parcel"]!);
        Assert.Empty(_courier.Sent);
    }

    [Fact]
    public async Task A_paused_saga_does_nothing_until_it_is_resumed()
    {
        _courier.Gate = new TaskCompletionSource();
        await StartAsync("3", "here");

        // An action by filter leaves out a saga that has moved on since it was listed.
        await Eventually.ReadAsync(() => ReadAsync("3"), saga => (string?)saga["step"] == "send");
        Assert.Equal("""{"changed":1,"notChanged":0}""", (await ActAsync(null, "pause", "{}", "?definition=deliver&status=running")).Body!.ToJsonString());
        _courier.Gate.SetResult();

        // Less than the step's timeout. The reply can still be on its way, and a timeout would use up the only attempt.
        await _host!.AdvanceAsync(TimeSpan.FromMinutes(4));
        Assert.Equal("paused ", await StatusAsync("3", "paused"));
        Assert.Equal("""{"changed":1,"notChanged":0}""", (await ActAsync(null, "resume", "{}")).Body!.ToJsonString());
        Assert.Equal("completed ", await StatusAsync("3", "completed"));
    }

    private Task<(int Status, JsonNode? Body)> StartAsync(string id, string address)
        => HttpNode.SendAsync(_host!, HttpMethod.Put, $"/v1/sagas/deliver/{id}", $$$"""{"input":{"address":"{{{address}}}"}}""", []);

    private Task<(int Status, JsonNode? Body)> ActAsync(string? id, string verb, string body, string query = "")
        => HttpNode.SendAsync(_host!, HttpMethod.Post, $"/v1/sagas/{(id is null ? "" : $"deliver/{id}/")}actions/{verb}{query}", body, []);

    private async Task<JsonNode> ReadAsync(string id) => (await HttpNode.SendAsync(_host!, HttpMethod.Get, $"/v1/sagas/deliver/{id}", null, [])).Body!;

    private async Task<string> StatusAsync(string id, string expected)
    {
        var saga = await Eventually.ReadAsync(() => ReadAsync(id), current => (string)current["status"]! == expected);
        return $"{saga["status"]} {saga["error"]?["code"]}";
    }

    internal sealed record Parcel(string Address);

    internal sealed class Courier
    {
        internal List<string> Sent { get; } = [];

        internal TaskCompletionSource? Gate { get; set; }

        internal async Task SendAsync(string address)
        {
            if (Gate is { } gate) await gate.Task;
            if (address != "here") throw new StepRefusedException("unknown-address", "There is no such address.");
            Sent.Add(address);
        }
    }

    [Saga("deliver")]
    internal sealed class Deliver : SagaDefinition<Parcel>
    {
        protected override void Build(SagaBuilder<Parcel> saga) => saga
            .Pivot("pack", step => step.Do<Courier>((_, _, _) => Task.CompletedTask))
            .Retriable("send", step => step
                .Do<Courier>((courier, x, _) => courier.SendAsync(x.Input.Address))
                .Timeout(TimeSpan.FromMinutes(5))
                .Retry(new SagaRetry { Attempts = 1 }));
    }
}
