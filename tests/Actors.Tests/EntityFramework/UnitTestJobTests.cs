using System.Text.Json;
using Actors.Hosting;
using Actors.Jobs;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.EntityFramework;

/// <summary>Contexts that belong to no host.</summary>
public sealed class UnitTestJobTests : IDisposable
{
    private readonly string _name = $"unit-{Guid.NewGuid():N}";
    private SqliteConnection? _connection;

    public static TheoryData<string> Databases => ["private", "shared", "provider"];

    public void Dispose() => _connection?.Dispose();

    [Theory]
    [MemberData(nameof(Databases))]
    public void Another_context_reads_the_inputs_options_and_contexts_in_order(string database)
    {
        using var books = Open(database);
        var options = new JobOptions { Id = "first", Delay = TimeSpan.FromDays(2), Tags = ["web"] };
        using (ActorsContext.Set("tenant", "acme")) books.Enqueue(new Memo("0"), options);
        var ids = Enumerable.Range(1, 20).Select(number => books.Enqueue(new Memo($"{number}"))).ToList();
        books.Enqueue(new Confirmation("secret"));
        books.SendCommand("journal", new Append("a"));
        books.SaveChanges();

        using var other = Open(database);
        var jobs = other.GetEnqueuedJobs<Memo>();

        Assert.Equal(Enumerable.Range(0, 21).Select(number => new Memo($"{number}")), jobs.Select(job => job.Input));
        Assert.Equal(["first", .. ids], jobs.Select(job => job.Id));
        Assert.Equal(JsonSerializer.Serialize(options), JsonSerializer.Serialize(jobs[0].Options));
        Assert.Equal(("acme", 0), (jobs[0].Context["tenant"], jobs[1].Context.Count));
        Assert.Equal("secret", Assert.Single(other.GetEnqueuedJobs<Confirmation>()).Input.Link);
    }

    [Theory]
    [MemberData(nameof(Databases))]
    public void A_cancellation_marks_only_an_earlier_job(string database)
    {
        using var books = Open(database);
        books.Enqueue(new Memo("earlier"), new JobOptions { Id = "earlier" });
        books.SaveChanges();
        books.Enqueue(new Memo("withdrawn"), new JobOptions { Id = "withdrawn" });
        foreach (var id in new[] { "earlier", "withdrawn", "later" }) books.CancelJob<Memo>(id);
        books.SaveChanges();
        books.Enqueue(new Memo("later"), new JobOptions { Id = "later" });
        books.SaveChanges();

        Assert.Equal([("earlier", true), ("later", false)], books.GetEnqueuedJobs<Memo>().Select(job => (job.Id, job.IsCancelled)));
    }

    [Fact]
    public void Each_call_under_a_key_is_listed_with_its_options()
    {
        using var books = Open("private");
        books.Enqueue(new Memo("first"), new JobOptions { Key = "user-7" });
        books.SaveChanges();
        books.CancelJob<Memo>("user-7");
        books.SaveChanges();
        books.Enqueue(new Memo("second"), new JobOptions { Key = "user-7", Replace = true });
        books.SaveChanges();

        var jobs = books.GetEnqueuedJobs<Memo>().Select(job => (job.Input.Text, job.Options.Key, job.Options.Replace, job.IsCancelled));

        Assert.Equal([("first", "user-7", false, true), ("second", "user-7", true, false)], jobs);
    }

    [Fact]
    public void A_cancellation_before_a_key_in_the_same_save_does_not_mark_its_job_in_any_order_of_the_rows()
    {
        using var books = Open("private");
        books.CancelJob<Memo>("user-7");
        books.Enqueue(new Memo("kept"), new JobOptions { Key = "user-7" });
        books.SaveChanges();
        books.Database.ExecuteSqlRaw("UPDATE actors_outbox SET sequence = 100 WHERE name = 'cancel'");

        Assert.False(Assert.Single(books.GetEnqueuedJobs<Memo>()).IsCancelled);
    }

    [Fact]
    public void An_input_of_another_type_with_the_same_name_is_not_listed()
    {
        using var books = Open("private");
        books.Enqueue(new OtherMemo("of another module"));
        books.SaveChanges();

        Assert.Empty(books.GetEnqueuedJobs<Memo>());
    }

    [Fact]
    public void A_job_that_was_rolled_back_or_never_saved_is_not_listed()
    {
        using var books = Open("private");
        using (books.Database.BeginTransaction())
        {
            books.Enqueue(new Memo("rolled back"));
            books.SaveChanges();
        }

        books.Enqueue(new Memo("unsaved"));

        Assert.Empty(books.GetEnqueuedJobs<Memo>());
    }

    [Fact]
    public void An_invalid_job_is_refused_as_in_production()
    {
        using var books = Open("private");

        Assert.Throws<ActorsException>(() => books.Enqueue(new Memo("a"), new JobOptions { Id = "no/id" }));
        Assert.Throws<ActorsException>(() => books.GetEnqueuedJobs<WriteMemo>());
    }

    [Fact]
    public void Services_without_a_host_are_a_unit_test_too()
    {
        using var services = new ServiceCollection().AddDbContext<Books>(options => Use("provider", options)).BuildServiceProvider();
        var books = services.GetRequiredService<Books>();

        books.Enqueue(new Memo("a"));
        books.SaveChanges();

        Assert.Single(books.GetEnqueuedJobs<Memo>());
    }

    [Theory]
    [MemberData(nameof(Databases))]
    public void A_host_that_has_forgotten_its_outbox_takes_no_job(string database)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddDbContext<Books>(options => Use(database, options));
        using var host = builder.Build();

        var refusal = Assert.Throws<ActorsSetupException>(() => host.Services.GetRequiredService<Books>().Enqueue(new Memo("lost")));

        Assert.Contains("AddActorsOutbox<Books>()", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_context_with_an_outbox_lists_no_jobs()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddActorsOutbox<Books>().AddDbContext<Books>(options => Use("provider", options));
        using var host = builder.Build();

        var refusal = Assert.Throws<InvalidOperationException>(() => host.Services.GetRequiredService<Books>().GetEnqueuedJobs<Memo>());

        Assert.Contains("SettleAsync", refusal.Message, StringComparison.Ordinal);
    }

    private Books Open(string database)
    {
        var books = new Books(Use(database, new DbContextOptionsBuilder()).Options);
        books.Database.EnsureCreated();
        return books;
    }

    private DbContextOptionsBuilder Use(string database, DbContextOptionsBuilder options)
    {
        if (database == "provider") return options.UseInMemoryDatabase(_name);

        var settings = database == "private" ? "DataSource=:memory:" : $"DataSource={_name};Mode=Memory;Cache=Shared";
        _connection ??= new SqliteConnection(settings);
        _connection.Open();
        return database == "private" ? options.UseSqlite(_connection) : options.UseSqlite(_connection.ConnectionString);
    }

    /// <summary>A type of its own, so that the outboxes of the tests beside these are not asked about it.</summary>
    private sealed class Books(DbContextOptions options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
    }

    [Job("memo")]
    private sealed record OtherMemo(string Text);

    private sealed record Confirmation([Secret] string Link);
}
