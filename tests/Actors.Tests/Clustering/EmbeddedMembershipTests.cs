using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Clustering;

/// <summary>The membership table of a single node.</summary>
public sealed class EmbeddedMembershipTests
{
    // A stop does this to a read that happens to be in progress.
    [Fact]
    public async Task A_cancelled_read_ends_at_once_and_logs_no_failed_cancellation()
    {
        var held = new HeldRead();
        var builder = WebApplication.CreateBuilder(["--Actors:Http:Urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders().AddFakeLogging().SetMinimumLevel(LogLevel.Warning);
        builder.AddActorsServer(actors => actors.UseMemory());
        builder.Services.AddSingleton<IIncomingGrainCallFilter>(held);
        await using var node = builder.Build();
        await node.StartAsync(Cancel);
        var table = node.Services.GetRequiredService<IMembershipTable>();
        using var stopping = new CancellationTokenSource();

        var reading = HeldRead.StartAsync(table, stopping.Token);
        await held.Arrived.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        await stopping.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading.WaitAsync(Eventually.DefaultTimeout, Cancel));
        held.Released.SetResult();
        Assert.Single((await table.ReadAllAsync(Cancel)).Members);
        await node.StopAsync(Cancel);
        var lines = node.Services.GetFakeLogCollector().GetSnapshot().Select(line => $"{line.Category}: {line.Message}");
        Assert.All(lines, line => Assert.DoesNotContain("GrainCallCancellationManager", line, StringComparison.Ordinal));
    }

    private sealed class HeldRead : IIncomingGrainCallFilter
    {
        internal TaskCompletionSource Arrived { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task Invoke(IIncomingGrainCallContext context)
        {
            if (RequestContext.Get(nameof(HeldRead)) is not null)
            {
                Arrived.TrySetResult();
                await Released.Task.WaitAsync(Eventually.DefaultTimeout);
            }

            await context.Invoke();
        }

        internal static async Task StartAsync(IMembershipTable table, CancellationToken cancellationToken)
        {
            RequestContext.Set(nameof(HeldRead), true);
            await table.ReadAllAsync(cancellationToken);
        }
    }
}
