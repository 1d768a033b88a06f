using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.EntityFrameworkCore;

/// <summary>The context of a scope. Some applications register only a factory, whose contexts the scope would not dispose.</summary>
internal sealed class ContextOwner<TContext>(IServiceProvider scope) : IDisposable
    where TContext : DbContext
{
    private TContext? _created;

    internal TContext Context => field ??= scope.GetService<TContext>() ?? Create();

    public void Dispose() => _created?.Dispose();

    private TContext Create()
    {
        var name = typeof(TContext).Name;
        var factory = scope.GetService<IDbContextFactory<TContext>>() ?? throw new ActorsSetupException(
            $"The outbox needs a {name} from the application's services. Call services.AddDbContext<{name}>().");
        return _created = factory.CreateDbContext();
    }
}
