using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Memory;
using Microsoft.Extensions.DependencyInjection;

namespace Orleans.Hosting;

/// <summary>Keeps state in memory.</summary>
public static class MemoryActorsBuilderExtensions
{
    /// <summary>Keeps state in memory: it is lost when the process ends. For tests and trials with a single silo.</summary>
    /// <remarks>Outside Development, the silo starts with it only if <c>Actors:Storage:AllowTemporary</c> is set.</remarks>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.UseMemory().AddEntity&lt;Account&gt;());
    /// </code>
    /// </example>
    /// <param name="actors">The builder.</param>
    public static ActorsBuilder UseMemory(this ActorsBuilder actors)
    {
        ArgumentNullException.ThrowIfNull(actors);
        actors.Services.AddSingleton<IRecordDatabase>(services => new MemoryDatabase(services.GetRequiredService<TimeProvider>()));
        actors.Services.AddSingleton<LocalStorePlace>(new LocalStorePlace.Memory());
        return actors;
    }
}
