using System.Net;
using Actors.Leaders;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Hosting;

/// <summary>A process that must end does so with an exit code. An abort does not end process 1 of a container on Arm.</summary>
public sealed class ProcessEndTests(SharedPostgres postgres)
{
    internal const string OverrunArgument = "--overrun";

    [Fact]
    [SecondTier]
    public async Task A_silo_that_was_declared_dead_exits_with_3()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Postgres",
            ["ConnectionStrings:actors_postgres"] = address,
        };
        await using var silo = await NodeProcess.StartSiloAsync(settings, Cancel);

        await OpenStore.SqlAsync(
            address, "update actors_membership.silo set status = 6; update actors_membership.cluster_version set version = version + 1");

        Assert.Equal(3, await silo.EndAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel));
        Assert.Contains("This silo exits.", silo.Output, StringComparison.Ordinal);
    }

    [Fact]
    [SecondTier]
    public async Task An_overrun_leader_exits_with_3_and_waits_for_no_handler()
    {
        await using var leader = NodeProcess.Own(settings: null, OverrunArgument);

        leader.Launch();

        Assert.Equal(3, await leader.EndAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel));
        Assert.Contains("The term was lost.", leader.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dead_silo_that_an_own_handler_keeps_running_fails_its_liveness_probe()
    {
        var url = $"http://127.0.0.1:{LoopbackPorts.Next()}";
        var builder = WebApplication.CreateBuilder([$"--Actors:Http:Urls={url}"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<IFatalErrorHandler, IgnoringHandler>();
        builder.AddActorsServer(actors => actors.UseMemory());
        await using var application = builder.Build();
        application.MapActors();
        await application.StartAsync(Cancel);
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        Assert.Equal(HttpStatusCode.OK, await AskAsync());

        await DeclareDeadAsync(application.Services);

        await Eventually.HoldsAsync(async () => await AskAsync() == HttpStatusCode.ServiceUnavailable);
        await application.StopAsync(Cancel);

        async Task<HttpStatusCode> AskAsync()
        {
            using var response = await http.GetAsync(new Uri("/livez", UriKind.Relative), Cancel);
            return response.StatusCode;
        }
    }

    /// <summary>The program of the process that overruns.</summary>
    internal static int Overrun()
    {
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Thread.Sleep(Timeout.Infinite);
        new LeaderServiceOptions().FailFast("The term was lost.");
        return 0;
    }

    private static async Task DeclareDeadAsync(IServiceProvider silo)
    {
        var table = silo.GetRequiredService<IMembershipTable>();
        await Eventually.HoldsAsync(async () =>
        {
            var all = await table.ReadAllAsync(Cancel);
            var (entry, etag) = all.Members.Single();
            entry.Status = SiloStatus.Dead;
            return await table.UpdateRowAsync(entry, etag, all.Version.Next(), Cancel);
        });
        await silo.GetRequiredService<IClusterMembershipService>().Refresh(default, Cancel);
    }

    private sealed class IgnoringHandler : IFatalErrorHandler
    {
        public bool IsUnexpected(Exception exception) => true;

        public void OnFatalException(object? sender = null, string? context = null, Exception? exception = null)
            => TestContext.Current.TestOutputHelper?.WriteLine(context ?? "");
    }
}
