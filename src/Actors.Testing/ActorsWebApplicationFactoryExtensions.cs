using System.Runtime.CompilerServices;
using Actors;
using Actors.Sagas.Definitions;
using Actors.Testing;
using Actors.Testing.Storage;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Microsoft.AspNetCore.Mvc.Testing;

/// <summary>Tests an application through its own endpoints, with the store and the clock of a test host.</summary>
public static class ActorsWebApplicationFactoryExtensions
{
    // The factories whose applications have ended in a restart, with those that replace them.
    private static readonly ConditionalWeakTable<object, object> Restarted = [];

    /// <summary>
    /// Returns a factory whose application is a single node on free loopback ports. Actors keeps its state in memory, whatever store and
    /// cluster the application has chosen, and its clock can be moved. Each factory has its own state.
    /// </summary>
    /// <remarks>
    /// The application's <c>TimeProvider</c> is the clock that moves. Its own database, grain storage and reminders stay as it has
    /// registered them. If that database is EF Core's in-memory provider, a restart forgets the outbox's undelivered messages. If all
    /// contexts share one open SQLite connection, that holds too, and the outbox delivers only during <c>SettleAsync</c> and
    /// <c>AdvanceAsync</c>. If it is a SQLite file, give each factory its own, because <c>EnsureDeleted</c> can fail while the outbox reads
    /// the file.
    /// </remarks>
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

    /// <inheritdoc cref="ActorsTestHost.SagaWarnings" path="/summary"/>
    /// <param name="factory">A factory from <see cref="WithActorsTestHost"/>.</param>
    public static IReadOnlyList<string> GetSagaWarnings<TEntryPoint>(this WebApplicationFactory<TEntryPoint> factory)
        where TEntryPoint : class
        => NodeOf(factory).GetRequiredService<SagaRegistry>().Warnings;

    /// <summary>
    /// Stops the application, and runs its program again with the same state of Actors and the same clock. Returns the factory of the new
    /// application, which is disposed with this one. Get all clients and handles again from there.
    /// </summary>
    /// <param name="factory">A factory from <see cref="WithActorsTestHost"/>.</param>
    /// <param name="crash">
    /// Whether Actors ends as if its process was killed: it writes nothing more, so its locks stay held until they expire. Default: it
    /// stops gracefully.
    /// </param>
    /// <example>
    /// <code>
    /// var restarted = await app.RestartAsync(crash: true);
    /// await restarted.SettleAsync();
    /// </code>
    /// </example>
    public static async Task<WebApplicationFactory<TEntryPoint>> RestartAsync<TEntryPoint>(
        this WebApplicationFactory<TEntryPoint> factory, bool crash = false)
        where TEntryPoint : class
    {
        var node = NodeOf(factory);
        var store = node.GetRequiredService<TestStore>();
        var clock = node.GetRequiredService<TestTime>().Clock;
        var host = node.GetRequiredService<IHost>() as FactoryNode
            ?? throw new InvalidOperationException("An application that registers its own IHost cannot be restarted.");
        await (crash ? host.CrashAsync() : host.StopAsync()).ConfigureAwait(false);

        var next = factory.WithWebHostBuilder(web => web.ConfigureServices(services => FactoryNode.UseState(services, store, clock)));
        Restarted.Add(factory, next);
        await TestTime.AwaitSchedulesAsync(next.Services).ConfigureAwait(false);
        return next;
    }

    private static IServiceProvider NodeOf<TEntryPoint>(WebApplicationFactory<TEntryPoint> factory)
        where TEntryPoint : class
    {
        ArgumentNullException.ThrowIfNull(factory);
        if (Restarted.TryGetValue(factory, out _))
        {
            throw new InvalidOperationException("This application was restarted. Use the factory that RestartAsync() returns.");
        }

        if (factory.Services.GetService<TestTime>() is not null) return factory.Services;
        throw new InvalidOperationException("This factory has no test host. Use the factory that WithActorsTestHost() returns.");
    }
}
