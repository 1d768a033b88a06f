using Actors;
using Actors.Testing;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.AspNetCore.Mvc.Testing;

/// <summary>Tests an application through its own endpoints, with the store and the clock of a test host.</summary>
public static class ActorsWebApplicationFactoryExtensions
{
    /// <summary>
    /// Returns a factory whose application is a single node on free loopback ports. Actors keeps its state in memory, whatever store and
    /// cluster the application has chosen, and its clock can be moved. Each factory has its own state.
    /// </summary>
    /// <param name="factory">Its application calls <c>AddActorsServer</c>, or <c>AddActors</c> in <c>UseOrleans</c>.</param>
    /// <example>
    /// <code>
    /// await using var app = new WebApplicationFactory&lt;Program&gt;().WithActorsTestHost();
    /// await app.CreateClient().PostAsync("/orders/7", null);
    /// await app.SettleAsync();
    /// await app.AdvanceAsync(TimeSpan.FromMinutes(5));
    /// </code>
    /// </example>
    public static WebApplicationFactory<TEntryPoint> WithActorsTestHost<TEntryPoint>(this WebApplicationFactory<TEntryPoint> factory)
        where TEntryPoint : class
    {
        ArgumentNullException.ThrowIfNull(factory);
        return factory.WithWebHostBuilder(builder => builder.UseActorsTestHost());
    }

    /// <summary>Does the same as <see cref="WithActorsTestHost"/> in a factory class of your own.</summary>
    /// <param name="builder">The builder of the factory.</param>
    /// <example>
    /// <code>
    /// protected override void ConfigureWebHost(IWebHostBuilder builder) => builder.UseActorsTestHost();
    /// </code>
    /// </example>
    public static IWebHostBuilder UseActorsTestHost(this IWebHostBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);

        // With these, the application's settings need no connection strings.
        builder.UseSetting("Actors:Storage:Provider", "Memory");
        builder.UseSetting("Actors:Clustering:Provider", "Embedded");
        builder.UseSetting("Actors:Http:Urls", "http://127.0.0.1:0");
        foreach (var (key, value) in ActorsTestHost.SuiteSettings) builder.UseSetting(key, value);
        return builder.ConfigureServices((host, services) => new TestSilo(services, host.Configuration).Isolate());
    }

    /// <summary>Returns the .NET client of the application.</summary>
    public static ActorsClient GetActorsClient<TEntryPoint>(this WebApplicationFactory<TEntryPoint> factory)
        where TEntryPoint : class
        => NodeOf(factory).GetRequiredService<ActorsClient>();

    /// <inheritdoc cref="ActorsTestHost.SettleAsync" path="/summary|/exception"/>
    /// <param name="factory">A factory from <see cref="WithActorsTestHost"/>.</param>
    /// <param name="timeout">How long to wait. Default: 30 s.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static Task SettleAsync<TEntryPoint>(
        this WebApplicationFactory<TEntryPoint> factory, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
        where TEntryPoint : class
        => Settling.SettleAsync([NodeOf(factory)], timeout, cancellationToken);

    /// <inheritdoc cref="ActorsTestHost.AdvanceAsync(TimeSpan)" path="/summary|/exception"/>
    /// <param name="factory">A factory from <see cref="WithActorsTestHost"/>.</param>
    /// <param name="time">How far the clock moves.</param>
    public static async Task AdvanceAsync<TEntryPoint>(this WebApplicationFactory<TEntryPoint> factory, TimeSpan time)
        where TEntryPoint : class
    {
        var node = NodeOf(factory);
        await TestTime.AwaitSchedulesAsync(node).ConfigureAwait(false);
        await node.GetRequiredService<TestTime>().AdvanceAsync(node, time, advanceDatabase: null).ConfigureAwait(false);
    }

    private static IServiceProvider NodeOf<TEntryPoint>(WebApplicationFactory<TEntryPoint> factory)
        where TEntryPoint : class
    {
        ArgumentNullException.ThrowIfNull(factory);
        if (factory.Services.GetService<TestTime>() is not null) return factory.Services;
        throw new InvalidOperationException("This factory has no test host. Use the factory that WithActorsTestHost() returns.");
    }
}
