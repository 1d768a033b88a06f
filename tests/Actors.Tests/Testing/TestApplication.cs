using System.Collections.Concurrent;
using Actors.Hosting;
using Actors.Tests.Observing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Testing;

/// <summary>What a <c>WebApplicationFactory</c> finds in this suite's program. Its stores and clusters do not exist.</summary>
internal static class TestApplication
{
    /// <summary>A factory passes it to the program.</summary>
    internal const string Argument = "--applicationName=Actors.Tests";

    /// <summary>The setting that chooses how the application adds Actors.</summary>
    internal const string Kind = "TestApplication";

    private const string NoDatabase = "Host=127.0.0.1;Port=1;Database=none";
    private const string NoRedis = "127.0.0.1:1";

    internal static async Task<int> RunAsync(string[] args)
    {
        var kind = args.FirstOrDefault(arg => arg.StartsWith($"--{Kind}=", StringComparison.Ordinal))?.Split('=')[1];

        // An application that drops its arguments gets the factory's settings only when it is built.
        var builder = WebApplication.CreateBuilder(kind == "in-code" ? [] : args);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(TimeProvider.System);
        builder.Services.AddSingleton<IPendingWork, Outbox>();
        AddActors(builder, kind);
        if (kind == "run-actors") return await builder.RunActorsAsync();

        var app = builder.Build();
        app.MapPost("/meals/{id}", (string id, IPendingWork outbox) => ((Outbox)outbox).Add(id));
        await app.RunAsync();
        return 0;
    }

    private static void AddActors(WebApplicationBuilder builder, string? kind)
    {
        switch (kind)
        {
            case "in-code":
                builder.AddActorsServer(actors => AddTypes(actors.UsePostgres(NoDatabase).UseRedisClustering(NoRedis)));
                break;
            case "own-silo":
                builder.UseOrleans(silo => silo.UseRedisClustering(NoRedis).AddActors(actors => AddTypes(actors.UsePostgres(NoDatabase))));
                builder.Services.AddActorsClient();
                break;
            case "no-silo":
                break;
            case "late-settings":
                builder.Configuration["Actors:Storage:ExpectedId"] = $"{Guid.Empty}";
                builder.Configuration.AddInMemoryCollection([new("Actors:Storage:Provider", "Postgres")]);
                builder.AddActorsServer(AddTypes);
                break;
            default:
                builder.AddActorsServer(AddTypes);
                break;
        }
    }

    private static void AddTypes(ActorsBuilder actors) => actors.AddEntity<Basket>().AddSaga<Meal>();

    /// <summary>Starts sagas only when it is drained, those with the id "later" after an hour.</summary>
    private sealed class Outbox(ActorsClient actors, TimeProvider time) : IPendingWork
    {
        private readonly ConcurrentDictionary<string, DateTimeOffset> _due = new();

        internal void Add(string id) => _due[id] = time.GetUtcNow().AddHours(id == "later" ? 1 : 0);

        public async Task<bool> DrainAsync(CancellationToken cancellationToken)
        {
            if (_due.FirstOrDefault(message => message.Value <= time.GetUtcNow()).Key is not { } id) return false;
            await actors.Sagas.StartAsync(id, new MealInput(), cancellationToken: cancellationToken);
            return _due.TryRemove(id, out _);
        }
    }
}
