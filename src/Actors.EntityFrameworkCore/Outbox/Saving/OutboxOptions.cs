using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Adds the interceptors to the options of each context that has an outbox. It is registered as an open generic type, so a test that
/// replaces the configuration of one context neither finds nor removes it.
/// </summary>
internal sealed class OutboxOptions<TContext> : IDbContextOptionsConfiguration<TContext>
    where TContext : DbContext
{
    public void Configure(IServiceProvider serviceProvider, DbContextOptionsBuilder optionsBuilder)
    {
        if (DbContextOutbox.Find(serviceProvider, typeof(TContext)) is { } outbox) optionsBuilder.AddInterceptors(outbox.Interceptors);
    }
}
