using Actors.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Actors.Faults.BacklogApp;

/// <summary>The application's database. No constraint keeps a job from writing twice.</summary>
internal sealed class Books(DbContextOptions<Books> options) : DbContext(options)
{
    /// <summary>SQLite has one writer, and its driver would block a thread for each of the others.</summary>
    private static readonly SemaphoreSlim SqliteWriter = new(1);

    internal async Task WriteOnceAsync(string name, JobContext job, CancellationToken cancellationToken)
    {
        var writer = Database.IsSqlite() ? SqliteWriter : null;
        if (writer is not null) await writer.WaitAsync(cancellationToken);
        try
        {
            await this.ExecuteOnceAsync(job, AddRowAsync, cancellationToken);
        }
        finally
        {
            writer?.Release();
        }

        Task AddRowAsync()
        {
            Add(new Row { Name = name, Job = job.Id, Tenant = job.Context["tenant"] });
            return Task.CompletedTask;
        }
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddActors();
        modelBuilder.Entity<Row>().ToTable("books");
    }

    internal sealed class Row
    {
        public long Id { get; set; }

        public required string Name { get; set; }

        public required string Job { get; set; }

        public required string Tenant { get; set; }
    }
}
