using System.Net;
using System.Text.Json;
using Actors.Commands;
using Actors.Entities.Counters;
using Actors.Hosting;
using Actors.Locks;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Memory;

/// <summary>What a silo keeps, drops and refuses when it is told that its heap is full.</summary>
public sealed class MemoryPressureTests : IAsyncLifetime
{
    private readonly FakeHeap _heap = new();
    private readonly SlowCalls _calls = new();
    private ActorsTestHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(silo: silo =>
    {
        silo.Services.AddSingleton<IHeap>(_heap);
        silo.Services.AddSingleton<SagaTransport>(services => ActivatorUtilities.CreateInstance<SlowTransport>(services, _calls));
    });

    public ValueTask DisposeAsync()
    {
        _calls.Answer.TrySetResult();
        return _host.DisposeAsync();
    }

    [Fact]
    public async Task Idle_records_are_shed_while_held_locks_leaders_and_sagas_in_a_call_stay()
    {
        await OkAsync(HttpMethod.Post, "/v1/locks/held/leases", new { owner = "a", ttlSeconds = 600 });
        await OkAsync(HttpMethod.Put, "/v1/roles/led/candidates/a", new { ttlSeconds = 600 });
        var used = await OkAsync(HttpMethod.Post, "/v1/locks/released/leases", new { owner = "a", ttlSeconds = 600 });
        await OkAsync(HttpMethod.Delete, $"/v1/locks/released/leases/{used.GetProperty("leaseId")}");
        await OkAsync(HttpMethod.Put, "/v1/entities/document/idle", new { value = 1 });
        await StartSagaAsync("calling");
        await _calls.Started.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        // A heap that does not grow is relieved only once, and that spares what was used in the last 60 ms of real time.
        await Task.Delay(TimeSpan.FromMilliseconds(150), Cancel);
        _heap.Live = 70;

        string[] shed = ["idle", "released"];
        var left = await Eventually.ReadAsync(ActiveAsync, active => !active.Overlaps(shed));
        Assert.Superset(new HashSet<string> { "held", "led", "calling" }, left);
        Assert.Equal(1, (await OkAsync(HttpMethod.Get, "/v1/entities/document/idle")).GetProperty("state").GetProperty("value").GetInt32());
    }

    [Fact]
    public async Task A_waiter_for_a_lock_of_a_session_keeps_its_place_between_its_polls()
    {
        await using var held = await _host.Client.Locks.AcquireAsync("contended", cancellationToken: Cancel);
        var grain = _host.Grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, "contended");
        var poll = grain.AcquireAsync(new AcquireLock { RequestId = "waiter", Owner = "b", Wait = TimeSpan.FromMilliseconds(1) }, Cancel);
        await Eventually.StepAsync(() => poll.IsCompleted, () => _host.AdvanceAsync(TimeSpan.FromMilliseconds(1)));
        Assert.IsType<LockReply.Waiting>(await poll);

        await _host.Grains.GetGrain<IManagementGrain>(0).ForceActivationCollection(TimeSpan.FromTicks(1), Cancel);

        Assert.Contains("contended", await ActiveAsync());
    }

    [Fact]
    public async Task Absent_records_and_ended_sagas_go_early_without_pressure()
    {
        _calls.Answer.SetResult();
        await StartSagaAsync("ended");
        await Eventually.ReadAsync(ActiveAsync, active => !active.Contains("ended"));
        await OkAsync(HttpMethod.Get, "/v1/sagas/slow/ended");
        await OkAsync(HttpMethod.Put, "/v1/entities/document/kept", new { value = 1 });
        await OkAsync(HttpMethod.Put, "/v1/entities/document/deleted", new { value = 1 });
        await OkAsync(HttpMethod.Delete, "/v1/entities/document/deleted");
        await OkAsync(HttpMethod.Post, "/v1/entities/counter/never-written/commands/get", new { });
        await _host.Http.GetAsync("/v1/sagas/slow/never-started", Cancel);

        string[] spent = ["deleted", "never-written", "ended", "never-started"];
        Assert.Superset(spent.ToHashSet(), await ActiveAsync());
        await Eventually.StepAsync(async () => !(await ActiveAsync()).Overlaps(spent), () => _host.AdvanceAsync(TimeSpan.FromSeconds(0.5)));

        Assert.Contains("kept", await ActiveAsync());
        Assert.Equal("completed", (await OkAsync(HttpMethod.Get, "/v1/sagas/slow/ended")).GetProperty("status").GetString());
    }

    [Fact]
    public async Task Calls_that_meet_the_end_of_their_saga_get_its_result_without_a_retry()
    {
        string[] ids = [.. Enumerable.Range(0, 20).Select(number => $"ending-{number}")];
        foreach (var id in ids) await StartSagaAsync(id);
        var callers = ids.SelectMany(id => Enumerable.Repeat(id, 4)).Select(id => Task.Run(() => DescribeUntilEndedAsync(id))).ToList();

        _calls.Answer.SetResult();

        await Task.WhenAll(callers).WaitAsync(Eventually.DefaultTimeout, Cancel);
        var counter = await OkAsync(HttpMethod.Get, "/v1/entities/counter/c");
        Assert.Equal(ids.Length, counter.GetProperty("state").GetProperty("value").GetInt32());

        // Through the grain, because the client would hide a rejection.
        async Task DescribeUntilEndedAsync(string id)
        {
            var grain = _host.Grains.GetRecordGrain<ISagaGrain>(SagaKeys.Kind("slow"), id);
            for (var ends = 0; ends < 5;)
            {
                var saga = Assert.IsType<SagaReply.Done>(await grain.DescribeAsync(Cancel)).Saga;
                if (saga.Status == SagaStatus.Completed) ends++;
                else Assert.Equal(0, ends);
            }
        }
    }

    [Fact]
    public async Task A_full_silo_refuses_new_work_and_keeps_its_leases_until_memory_is_free()
    {
        var lease = await OkAsync(HttpMethod.Post, "/v1/locks/held/leases", new { owner = "a", ttlSeconds = 600 });
        await OkAsync(HttpMethod.Put, "/v1/roles/led/candidates/a", new { ttlSeconds = 600 });
        await OkAsync(HttpMethod.Put, "/v1/subscriptions/pulled", new { events = new { kind = "lock" }, to = new { pull = new { } } });
        var counter = _host.Client.Entities.Get<Counter>("count");
        var memory = _host.Services.GetRequiredService<MemoryGuard>();

        _heap.Live = 85;
        await Eventually.HoldsAsync(() => memory.IsExhausted);

        await OverloadedAsync(HttpMethod.Put, "/v1/entities/document/new", new { });
        await OverloadedAsync(HttpMethod.Get, "/v1/locks", null);
        await OverloadedAsync(HttpMethod.Post, "/v1/locks/new/leases", new { owner = "a" });
        await OverloadedAsync(HttpMethod.Put, "/v1/roles/new/candidates/a", new { });
        await OverloadedAsync(HttpMethod.Post, "/v1/sessions", new { owner = "a" });
        var refused = await Assert.ThrowsAsync<ActorsException>(() => counter.ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel));
        Assert.Equal(ActorsErrorCode.Overloaded, refused.Code);
        var saga = _host.Grains.GetRecordGrain<ISagaGrain>($"{SagaKeys.KindPrefix}slow", "new");
        Assert.Equal(ActorsErrorCode.Overloaded, (await Assert.ThrowsAsync<RecordFaultException>(() => saga.WakeAsync(Cancel))).Code);

        await OkAsync(HttpMethod.Put, $"/v1/locks/held/leases/{lease.GetProperty("leaseId")}");
        var heartbeat = await OkAsync(HttpMethod.Put, "/v1/roles/led/candidates/a", new { ttlSeconds = 600 });
        Assert.True(heartbeat.GetProperty("isLeader").GetBoolean());
        await OkAsync(HttpMethod.Get, "/v1/cluster");
        await OkAsync(HttpMethod.Post, "/v1/subscriptions/pulled/actions/pause", new { reason = "memory" });

        _heap.Live = 20;
        await Eventually.HoldsAsync(() => !memory.IsExhausted);
        await Eventually.StepAsync(
            async () => !(await ActiveAsync()).Contains("count"), () => _host.AdvanceAsync(TimeSpan.FromSeconds(0.3)));
        Assert.Equal(1, (await counter.ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel)).Value);
    }

    private async Task StartSagaAsync(string id)
    {
        var add = new { entity = "counter", id = "c", command = "add", body = new { amount = 1 } };
        var step = new { name = "add", @class = "pivot", @do = add };
        await OkAsync(HttpMethod.Put, "/v1/saga-definitions/slow/versions/1", new { input = new { }, steps = new[] { step } });
        await OkAsync(HttpMethod.Put, $"/v1/sagas/slow/{id}", new { input = new { } });
    }

    /// <summary>Returns the last segment of the key of each activation.</summary>
    private async Task<HashSet<string>> ActiveAsync()
    {
        var all = await _host.Grains.GetGrain<IManagementGrain>(0).GetDetailedGrainStatistics();
        return [.. all.Select(activation => activation.GrainId.Key.ToString()!.Split('/')[^1])];
    }

    private Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, object? body)
        => _host.Http.RequestAsync(method, path, body);

    private async Task<JsonElement> OkAsync(HttpMethod method, string path, object? body = null)
    {
        using var response = await SendAsync(method, path, body);
        var text = await response.Content.ReadAsStringAsync(Cancel);
        Assert.True(response.IsSuccessStatusCode, text);
        return text.Length == 0 ? default : JsonElement.Parse(text);
    }

    private async Task OverloadedAsync(HttpMethod method, string path, object? body)
    {
        using var response = await SendAsync(method, path, body);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Equal(TimeSpan.FromSeconds(1), response.Headers.RetryAfter?.Delta);
        Assert.Contains("short of memory", await response.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    private sealed class SlowCalls
    {
        internal TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class SlowTransport(SlowCalls calls, IGrainFactory grains, SagaParticipants participants, TimeProvider time)
        : SagaTransport(grains, participants, time)
    {
        internal override async Task<CommandReply> SendAsync(
            RecordKey saga, SagaCommand command, CommandCall call, CancellationToken cancellationToken)
        {
            calls.Started.TrySetResult();
            await calls.Answer.Task.WaitAsync(cancellationToken);
            return await base.SendAsync(saga, command, call, cancellationToken);
        }
    }
}
