using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Entities;

/// <summary>A node with an entity whose handler throws, and a saga that calls it.</summary>
public sealed class TillHost : SharedHost
{
    internal FaultyDatabase Database { get; } = new(new MemoryDatabase(TimeProvider.System), TimeProvider.System);

    internal Task<int> RingAsync(string id, int cents, string requestId) => Host.Client.Entities.Get<Till>(id)
        .ExecuteAsync(new Ring(cents), new ExecuteOptions { RequestId = requestId }, TestContext.Current.CancellationToken);

    protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
        actors => actors.AddEntity<Till>().AddEntity<Safe>().AddSaga<Sale>().Services.AddSingleton<IRecordDatabase>(Database));

    /// <summary>Throws for 0, and for an amount that it has had before. A negative one only reads.</summary>
    [Entity("till")]
    internal sealed class Till : Entity<TillState>, IHandle<Ring, int>
    {
        public HandlerResult<int> Handle(Ring command)
        {
            if (command.Cents < 0) return Reply(State.Sum);
            if (command.Cents == 0 || command.Cents == State.Last) throw new InvalidOperationException("Ada's drawer is stuck.");
            var sum = State.Sum + command.Cents;
            return Update(new TillState { Sum = sum, Last = command.Cents }, sum).Emit(new Rung());
        }
    }

    [Entity("safe")]
    internal sealed class Safe : Entity<TillState>, IHandle<Unlock, int>
    {
        public HandlerResult<int> Handle(Unlock command) => throw new FormatException(command.Code);
    }

    internal sealed record TillState
    {
        public int Sum { get; init; }

        public int Last { get; init; }
    }

    internal sealed record Ring(int Cents) : ICommand<Till, int>;

    internal sealed record Unlock([Secret] string Code) : ICommand<Safe, int>;

    internal sealed record Rung;

    [Saga("sale")]
    internal sealed class Sale : SagaDefinition<Ring>
    {
        protected override void Build(SagaBuilder<Ring> saga) => saga.Pivot(
            "ring",
            step => step.Do<Till>(x => x.Id, x => x.Input).Retry(new SagaRetry { Attempts = 2, Delay = TimeSpan.FromMilliseconds(1) }));
    }
}

/// <summary>What callers learn when a handler throws, and what they may then repeat.</summary>
public sealed class HandlerFailureTests(TillHost node) : IClassFixture<TillHost>
{
    private ActorsClient Client => node.Host.Client;

    [Fact]
    public async Task An_HTTP_caller_learns_that_nothing_was_changed_but_not_the_message()
    {
        var (status, problem) = await HttpNode.SendAsync(
            node.Host, HttpMethod.Post, "/v1/entities/till/http/commands/ring", """{"cents":0}""");
        Assert.Equal((500, "handler-failed", false), (status, $"{problem!["code"]}", (bool)problem["retryable"]!));
        Assert.DoesNotContain("Ada", problem.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_NET_caller_gets_the_exception_and_its_place_and_can_repeat_the_request_later()
    {
        await node.RingAsync("net", 5, "first");
        var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => node.RingAsync("net", 5, "second"));
        Assert.Equal(("handler-failed", false), (WireNames.Of(refused.Code), refused.IsTransient));
        Assert.Matches(@"^InvalidOperationException at HandlerFailureTests.cs:\d+: Ada's drawer is stuck\.", refused.Message);

        await node.RingAsync("net", 1, "third");
        Assert.Equal(11, await node.RingAsync("net", 5, "second"));
    }

    [Fact]
    public async Task A_repeat_gets_its_reply_although_the_handler_throws_on_the_state_that_it_has_left()
    {
        node.Host.LoseReply("lost");
        Assert.Equal(5, await node.RingAsync("lost", 5, "once"));
    }

    [Fact]
    public async Task The_message_is_left_out_if_the_handler_has_a_secret()
    {
        var safe = Client.Entities.Get<TillHost.Safe>("safe");
        var refused = await Assert.ThrowsAsync<EntityRefusedException>(
            () => safe.ExecuteAsync(new TillHost.Unlock("sesame"), null, Cancel));
        Assert.DoesNotContain("sesame", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_saga_retries_and_then_knows_that_its_pivot_was_not_executed()
    {
        var saga = await Client.Sagas.StartAsync<TillHost.Sale>("saga", new TillHost.Ring(0), cancellationToken: Cancel);
        await node.Host.SettleAsync(cancellationToken: Cancel);
        var ended = await saga.DescribeAsync(Cancel);
        Assert.Equal((SagaStatus.Compensated, "handler-failed"), (ended.Status, ended.Error!.Code));
        Assert.Equal(2, (await saga.HistoryAsync(Cancel)).Max(entry => entry.Attempt));

        // As callers of 0.3.0 send it, which would take a refusal for final.
        var call = new CommandCall { Command = "ring", Body = """{"cents":0}""", RequestId = "old", RetriedCodes = [CommandCall.AnyCode] };
        var till = node.Host.Grains.GetGrain<IEntityGrain>(GrainIds.Of("entity/till", "saga"));
        await Assert.ThrowsAsync<InvalidOperationException>(() => till.ExecuteAsync(call, Cancel));
        await Assert.ThrowsAsync<InvalidOperationException>(() => till.ExecuteAsync(call with { RetriedCodes = [] }, Cancel));
    }

    [Theory]
    [InlineData("lock", 503, "lock-held")]
    [InlineData("saga", 409, "saga-failed")]
    public async Task An_endpoint_of_the_application_answers_for_a_lock_timeout_and_a_failed_saga(string work, int status, string code)
    {
        var application = new ApplicationBuilder(node.Host.Services);
        application.UseActorsProblems().Run(_ => work == "lock" ? WaitForLockAsync() : WaitForSagaAsync());
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { RequestServices = node.Host.Services, Response = { Body = body } };

        await application.Build()(context);
        Assert.Equal((status, code), (context.Response.StatusCode, $"{JsonNode.Parse(body.ToArray())!["code"]}"));

        async Task WaitForLockAsync()
        {
            await using var held = await Client.Locks.AcquireAsync("till", wait: Eventually.DefaultTimeout, cancellationToken: Cancel);
            await Client.Locks.AcquireAsync("till", wait: TimeSpan.Zero, cancellationToken: Cancel);
        }

        async Task WaitForSagaAsync()
        {
            var saga = await Client.Sagas.StartAsync<TillHost.Sale>("endpoint", new TillHost.Ring(0), cancellationToken: Cancel);
            await saga.ResultAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        }
    }
}
