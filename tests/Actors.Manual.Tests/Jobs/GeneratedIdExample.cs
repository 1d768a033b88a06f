using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace Actors.Manual.Tests.Jobs;

/// <summary>The example of "The outbox" about an id that the database generates.</summary>
[SecondTier]
public sealed class GeneratedIdExample
{
    [Fact]
    public async Task The_job_gets_the_id_of_its_row()
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync();
        await using var db = new InvoicesDb(new DbContextOptionsBuilder<InvoicesDb>().UseSqlite(connection).Options);
        await db.Database.EnsureCreatedAsync();
        var invoice = new Invoice();

        await using var transaction = await db.Database.BeginTransactionAsync();
        db.Invoices.Add(invoice);
        await db.SaveChangesAsync();
        db.Enqueue(new SendInvoice(invoice.Id));
        await db.SaveChangesAsync();
        await transaction.CommitAsync();

        Assert.Equal(1, Assert.Single(db.GetEnqueuedJobs<SendInvoice>()).Input.InvoiceId);
    }

    public sealed record SendInvoice(long InvoiceId);

    public sealed class Invoice
    {
        public long Id { get; set; }
    }

    public sealed class InvoicesDb(DbContextOptions<InvoicesDb> options) : DbContext(options)
    {
        public DbSet<Invoice> Invoices => Set<Invoice>();

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
    }
}
