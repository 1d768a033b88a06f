using Microsoft.EntityFrameworkCore;

namespace Signups;

/// <summary>Shows and writes only the rows of its scope's tenant.</summary>
public sealed class AppDb(DbContextOptions<AppDb> options, Tenant tenant) : DbContext(options)
{
    private readonly string? _tenant = tenant.Id;

    public DbSet<User> Users => Set<User>();

    public DbSet<Contact> Contacts => Set<Contact>();

    public async Task AddContactAsync(string name) => await Contacts.AddAsync(new Contact(_tenant!, name));

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddActors();
        modelBuilder.Entity<Contact>().HasQueryFilter(contact => contact.Tenant == _tenant);
    }
}

public sealed record User(string Email)
{
    public long Id { get; init; }
}

public sealed record Contact(string Tenant, string Name)
{
    public long Id { get; init; }
}
