using Microsoft.EntityFrameworkCore;

namespace Orders;

public sealed class OrdersDb(DbContextOptions<OrdersDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Shipment> Shipments => Set<Shipment>();

    public DbSet<Mail> Mails => Set<Mail>();

    public async Task ShipAsync(string orderId) => await Shipments.AddAsync(new Shipment(orderId));

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
}

public sealed record Order(string Id, string Sku);

public sealed record Shipment(string OrderId)
{
    public long Id { get; init; }
}

public sealed record Mail(string OrderId)
{
    public long Id { get; init; }
}
