using Microsoft.EntityFrameworkCore;

namespace Actors.Benchmarks.Apps;

internal sealed class AppDb(DbContextOptions<AppDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
}
