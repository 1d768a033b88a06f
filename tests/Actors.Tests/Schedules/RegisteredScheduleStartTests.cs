using Actors.Entities.Counters;
using Actors.Hosting;
using Actors.Schedules;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Schedules;

/// <summary>What the start of a host promises about its registered schedules.</summary>
public sealed class RegisteredScheduleStartTests
{
    [Fact]
    public async Task A_host_has_started_only_when_its_schedules_are_stored()
    {
        var put = new HeldPut();
        await using var node = Build(put);

        var starting = node.StartAsync(Cancel);
        await put.Arrived.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        var wasReady = node.Lifetime.ApplicationStarted.IsCancellationRequested;
        put.Released.SetResult();
        await starting.WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.False(wasReady);
        Assert.NotNull(await DescribeAsync(node));
        await node.StopAsync(Cancel);
    }

    [Fact, SecondTier]
    public async Task A_store_that_does_not_answer_delays_the_schedules_and_not_the_start()
    {
        var put = new HeldPut();
        await using var node = Build(put);

        await node.StartAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Null(await DescribeAsync(node));
        put.Released.SetResult();

        await Eventually.HoldsAsync(async () => await DescribeAsync(node) is not null);
        await node.StopAsync(Cancel);
    }

    [Fact]
    public async Task A_host_whose_addresses_are_refused_replaces_no_schedule()
    {
        var put = new HeldPut();
        put.Released.SetResult();
        await using var node = Build(put, builder =>
        {
            builder.UseOrleans(silo => silo.UseLocalhostClustering(LoopbackPorts.Next(), LoopbackPorts.Next()).AddActors(AddBilling));
            builder.AddActorsHttp();
        });
        node.MapActorsApi();
        node.MapActorsApi();

        await Assert.ThrowsAsync<ActorsSetupException>(() => node.StartAsync(Cancel));
        await node.StopAsync(Cancel);

        Assert.False(put.Arrived.Task.IsCompleted);
    }

    private static Task<ScheduleDescription?> DescribeAsync(WebApplication node)
        => node.Services.GetRequiredService<ActorsClient>().Schedules.DescribeAsync("billing", Cancel);

    private static void AddBilling(ActorsBuilder actors) => actors.UseMemory()
        .AddSchedule("billing", new Schedule(ScheduleTarget.Send("bills", new Counter.Add(1))) { Interval = TimeSpan.FromHours(1) });

    private static WebApplication Build(HeldPut put) => Build(put, builder => builder.AddActorsServer(AddBilling));

    private static WebApplication Build(HeldPut put, Action<WebApplicationBuilder> addActors)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0", "--Actors:Http:Urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        addActors(builder);
        builder.Services.AddSingleton<IIncomingGrainCallFilter>(put);
        return builder.Build();
    }

    private sealed class HeldPut : IIncomingGrainCallFilter
    {
        internal TaskCompletionSource Arrived { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task Invoke(IIncomingGrainCallContext context)
        {
            if (context is { Grain: IScheduleGrain, MethodName: nameof(IScheduleGrain.PutAsync) })
            {
                Arrived.TrySetResult();
                await Released.Task.WaitAsync(Eventually.DefaultTimeout);
            }

            await context.Invoke();
        }
    }
}
