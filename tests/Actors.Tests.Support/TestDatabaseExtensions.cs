using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Support;

/// <summary>Runs a node over a test's own database.</summary>
public static class TestDatabaseExtensions
{
    /// <summary>Adds the database, which stays open when the node ends.</summary>
    internal static ActorsBuilder UseDatabase(this ActorsBuilder actors, IRecordDatabase database)
    {
        actors.Services.AddSingleton(database);
        return actors;
    }
}
