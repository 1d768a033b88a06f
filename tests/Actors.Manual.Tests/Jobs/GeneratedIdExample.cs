using Actors.Sagas;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace Actors.Manual.Tests.Jobs;

/// <summary>The examples of "The outbox" about an id that the database generates.</summary>
[SecondTier]
public sealed class GeneratedIdExample : IDisposable
{
    private readonly SqliteConnection _connection = new("Data Source=:memory:");

    public void Dispose() => _connection.Dispose();

    [Fact]
    public async Task The_job_gets_the_id_of_its_row()
    {
        await using var db = await OpenAsync();
        var invoice = new Invoice();

        db.Invoices.Add(invoice);
        await db.SaveWithMessagesAsync(() => db.Enqueue(new SendInvoice(invoice.Id)));

        Assert.Equal(1, Assert.Single(db.GetEnqueuedJobs<SendInvoice>()).Input.InvoiceId);
    }

    [Fact]
    public async Task The_step_returns_the_id_of_its_row()
    {
        await using var db = await OpenAsync();
        var x = new { Invocation = new StepInvocation { IdempotencyKey = "bill" } };

        var id = await db.ExecuteOnceAsync(x.Invocation, () => db.AddInvoiceAsync(), invoice => invoice.Id);

        Assert.Equal(1, id);
    }

    private async Task<InvoicesDb> OpenAsync()
    {
        await _connection.OpenAsync();
        var db = new InvoicesDb(new DbContextOptionsBuilder<InvoicesDb>().UseSqlite(_connection).Options);
        await db.Database.EnsureCreatedAsync();
        return db;
    }

    public sealed record SendInvoice(long InvoiceId);

    public sealed class Invoice
    {
        public long Id { get; set; }
    }

    public sealed class InvoicesDb(DbContextOptions<InvoicesDb> options) : DbContext(options)
    {
        public DbSet<Invoice> Invoices => Set<Invoice>();

        public async Task<Invoice> AddInvoiceAsync() => (await Invoices.AddAsync(new Invoice())).Entity;

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
    }
}
