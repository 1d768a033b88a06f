using Actors.Sagas.Targets;
using Actors.Tests.Stories;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Trace;
using Orleans.Configuration;

[assembly: HostingStartup(typeof(StoryStartup))]

namespace Actors.Tests.Stories;

/// <summary>
/// Gives a node what the stories in tests/releases need and the shop lacks. Recorded stores have these types, so keep their names.
/// </summary>
internal sealed class StoryStartup : IHostingStartup
{
    internal static void AddTo(IServiceCollection services) => AddTo(services, sendsSlowly: false);

    public void Configure(IWebHostBuilder builder) => builder
        .ConfigureServices((host, services) => AddTo(services, host.Configuration.GetValue<bool>(StoryJobs.SendsSlowly)))
        .ConfigureServices(TraceSampledRequests);

    private static void AddTo(IServiceCollection services, bool sendsSlowly)
    {
        var actors = new ActorsBuilder(services).AddEntity<Sender>().AddSaga<ChargeWithOwnKey>().AddSaga<PayAtBank>();
        StoryJobs.AddTo(actors, sendsSlowly);
        services.AddSingleton<Gates>();
        services.AddSingleton<IStartupFilter, TenantHeader>().AddActorsFilter<EmptyFilter>();
        services.AddSingleton<IStartupFilter, FakeProvider>();
        services.AddSingleton<IStartupFilter, FakeBank>();
        services.AddSingleton<SagaTransport, ProviderTransport>();

        // On a busy machine, Orleans would give up on a call, and its repeat would be answered with 200 instead of 201.
        services.PostConfigure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = TimeSpan.FromMinutes(1));
    }

    /// <summary>Traces the requests that have a sampled <c>traceparent</c>. Only in the silo program: a listener is global.</summary>
    private static void TraceSampledRequests(IServiceCollection services) => services.AddOpenTelemetry().WithTracing(tracing => tracing
        .AddAspNetCoreInstrumentation()
        .AddActorsInstrumentation()
        .SetSampler(new ParentBasedSampler(new AlwaysOffSampler())));

    /// <summary>The jobs read their tenant from their context.</summary>
    private sealed class EmptyFilter : IActorsFilter
    {
        public Task InvokeAsync(ActorsCall call, Func<Task> proceed) => proceed();
    }
}
